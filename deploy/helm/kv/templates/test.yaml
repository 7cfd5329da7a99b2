{{- $app := print (include "kv.name" .) "-app" }}
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "kv.metadata" (list . "test") | nindent 2 }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  template:
    {{- include "kv.pod" (list . "test") | nindent 4 }}
      restartPolicy: Never
      automountServiceAccountToken: false
      containers:
        - {{- include "kv.container" (list . "test") | nindent 10 }}
          command: [sh, -c, 'kv put "helm-test:$HOSTNAME" ok --ttl-ms 60000 && kv get "helm-test:$HOSTNAME" | grep -x ok']
          env:
            - { name: KV_ENDPOINTS, valueFrom: { secretKeyRef: { name: {{ $app }}, key: KV_ENDPOINTS } } }
            - { name: KV_TLS_CA, value: /etc/kv/ca.crt }
          resources: {{ include "kv.jobResources" . }}
          volumeMounts: [{ name: app, mountPath: /etc/kv }]
      volumes: [{ name: app, secret: { secretName: {{ $app }} } }]
