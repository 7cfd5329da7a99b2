{{- if include "kv.runsHooks" . }}
{{- $app := print (include "kv.name" .) "-app" }}
{{- $pod := include "kv.pod" (list . "test") | fromYaml }}
# `helm test --logs` finds only a pod, and only if it is still there.
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "kv.name" . }}-test
  namespace: {{ .Release.Namespace | quote }}
  labels: {{ toJson $pod.metadata.labels }}
  annotations: {{ merge (dict "helm.sh/hook" "test" "helm.sh/hook-output-log-policy" "hook-failed") ($pod.metadata.annotations | default dict) | toJson }}
spec: {{- toYaml $pod.spec | nindent 2 }}
  restartPolicy: Never
  automountServiceAccountToken: false
  containers:
    - {{- include "kv.container" (list . "test") | nindent 6 }}
      command: [sh, -c, 'kv put "helm-test:$HOSTNAME" ok --ttl-ms 60000 && kv get "helm-test:$HOSTNAME" | grep -x ok']
      env:
        - { name: KV_ENDPOINTS, valueFrom: { secretKeyRef: { name: {{ $app }}, key: KV_ENDPOINTS } } }
        - { name: KV_TLS_CA, value: /etc/kv/ca.crt }
      resources: {{ include "kv.jobResources" (list .) }}
      volumeMounts: [{ name: app, mountPath: /etc/kv }]
  volumes: [{ name: app, secret: { secretName: {{ $app }} } }]
{{- end }}
