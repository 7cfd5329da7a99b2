{{- $name := include "kv.name" . }}
{{- $labels := include "kv.labels" (list . "nodes") }}
{{- $pod := include "kv.nodePod" . }}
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
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{ $labels }}
  annotations: { checksum: {{ sha256sum $pod | quote }} } # scripts/tidy.mjs recognises its revision by this.
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ $name }}-nodes
  podManagementPolicy: Parallel # Otherwise the first pod would wait for the others, and they for it.
  # With that policy a rolling update would stop a pod while another is not ready. So scripts/roller.mjs replaces the pods.
  updateStrategy: { type: OnDelete }
  selector: { matchLabels: {{ $labels }} }
  template: {{- $pod | nindent 4 }}
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: {{ .Values.storage.size }} } }
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
