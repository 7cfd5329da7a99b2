{{- $name := include "kv.name" . }}
{{- $labels := include "kv.labels" (list . "nodes") }}
apiVersion: v1
kind: Service
metadata: {{- include "kv.metadata" (list . "nodes") | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true # A node is ready only when it has met the others.
  selector: {{ $labels }}
  ports: [{ name: grpc, port: 50051 }]
---
# This service is for gRPC clients that take a single address.
apiVersion: v1
kind: Service
metadata: { name: {{ $name }}, namespace: {{ .Release.Namespace | quote }}, labels: {{ $labels }} }
spec:
  selector: {{ $labels }}
  ports: [{ name: grpc, port: 50051 }]
---
# The list is not part of the pods' template, so that growing restarts no pod.
apiVersion: v1
kind: ConfigMap
metadata: {{- include "kv.metadata" (list . "peers") | nindent 2 }}
data:
  KV_PEERS: {{ range until (int .Values.replicas) }}{{ if . }},{{ end }}{{ $name }}-{{ . }}@{{ $name }}-{{ . }}.{{ include "kv.domain" $ }}:50051{{ end }}
---
apiVersion: v1
kind: ServiceAccount
metadata: {{- include "kv.metadata" (list . "nodes") | nindent 2 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "kv.metadata" (list . "nodes") | nindent 2 }}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow # Otherwise no upgrade could replace pods of which none can start.
  selector: { matchLabels: {{ $labels }} }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: {{ $name }}, namespace: {{ .Release.Namespace | quote }}, labels: {{ $labels }} }
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ $name }}-nodes
  podManagementPolicy: Parallel # Otherwise the first pod would wait for the others, and they for it.
  # With that policy a rolling update would stop a pod while another is not ready. So scripts/roll.mjs replaces the pods.
  updateStrategy: { type: OnDelete }
  selector: { matchLabels: {{ $labels }} }
  template:
    {{- include "kv.pod" (list . "nodes") | nindent 4 }}
      serviceAccountName: {{ $name }}-nodes # It is always named, because Kubernetes keeps a name that an upgrade leaves out.
      automountServiceAccountToken: false
      affinity:
        podAntiAffinity:
          {{- $term := printf "{ topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: %s } }" $labels }}
          {{- if eq .Values.podAntiAffinity "required" }}
          requiredDuringSchedulingIgnoredDuringExecution: [{{ $term }}]
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm: {{ $term }} }]
          {{- end }}
      topologySpreadConstraints:
        - topologyKey: {{ .Values.zones.label | quote }}
          maxSkew: 1
          whenUnsatisfiable: {{ .Values.zones.enabled | ternary "DoNotSchedule" "ScheduleAnyway" }}
          labelSelector: { matchLabels: {{ $labels }} }
      {{- if .Values.zones.enabled }}
      initContainers:
        - {{- include "kv.container" (list . "zone") | nindent 10 }}
          command: [node, /scripts/zone.mjs, {{ .Values.zones.label | quote }}, /tmp/zone.json]
          env: [{ name: MACHINE, valueFrom: { fieldRef: { fieldPath: spec.nodeName } } }]
          resources: {{ include "kv.jobResources" . }}
          volumeMounts:
            - { name: scripts, mountPath: /scripts }
            - { name: tmp, mountPath: /tmp }
            - { name: account, mountPath: /var/run/secrets/kubernetes.io/serviceaccount }
      {{- end }}
      containers:
        - {{- include "kv.container" (list . "kv") | nindent 10 }}
          command: [kv-node]
          envFrom: [{ configMapRef: { name: {{ $name }}-peers } }]
          env:
            - { name: KV_ID, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: KV_HTTP_HOST, value: 0.0.0.0 }
            - { name: KV_USERS, value: /etc/kv/users.yaml }
            - { name: KV_TLS_CA, value: /etc/kv/ca.crt }
            - { name: KV_TLS_CERT, value: /etc/kv/tls.crt }
            - { name: KV_TLS_KEY, value: /etc/kv/tls.key }
            # With this and the member's certificate, `kubectl exec POD -- kv` has every right.
            - { name: KV_ENDPOINTS, value: {{ include "kv.endpoints" . | quote }} }
            - { name: TMPDIR, value: /tmp }
            {{- if .Values.zones.enabled }}
            - { name: KV_CONFIG, value: /tmp/zone.json }
            {{- end }}
            {{- range $flag, $value := .Values.settings }}
            {{- $text := or (kindIs "string" $value) (kindIs "slice" $value) | ternary (join "," $value) (toJson $value) }}
            - { name: KV_{{ upper $flag | replace "-" "_" }}, value: {{ replace "$" "$$" $text | quote }} }
            {{- end }}
          ports: [{ name: grpc, containerPort: 50051 }, { name: http, containerPort: 8051 }]
          # There is no liveness probe, because a restart does not help a node that waits for the others.
          readinessProbe: { httpGet: { path: /rebuilt, port: http, scheme: HTTPS }, periodSeconds: 2, timeoutSeconds: 2 }
          resources: {{ toJson .Values.resources }}
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: secrets, mountPath: /etc/kv }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - { name: tmp, emptyDir: {} }
        - name: secrets
          projected:
            defaultMode: 288 # This is 0440.
            sources:
              - secret: { name: {{ include "kv.tlsSecret" . | quote }} }
              - secret: { name: {{ include "kv.usersSecret" . | quote }}, items: [{ key: users.yaml, path: users.yaml }] }
        {{- if .Values.zones.enabled }}
        - { name: scripts, configMap: { name: {{ $name }}-scripts } }
        # Only the init container gets the token of the service account.
        - name: account
          projected:
            sources:
              - serviceAccountToken: { path: token }
              - configMap: { name: kube-root-ca.crt }
        {{- end }}
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: {{ .Values.storage.size }} } }
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
