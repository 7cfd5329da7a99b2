{{- if .Values.networkPolicy.enabled }}
{{- $own := dict "podSelector" (dict "matchLabels" (omit (include "kv.labels" (list . "") | fromJson) "app.kubernetes.io/component")) }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "kv.metadata" (list . "ingress") | nindent 2 }}
spec:
  podSelector: {{ toJson $own.podSelector }}
  policyTypes: [Ingress]
  ingress:
    - from: {{ prepend .Values.networkPolicy.clients $own | toJson }}
      ports: [{ port: 50051 }, { port: 6379 }]
    - from: {{ prepend .Values.networkPolicy.scrapers $own | toJson }}
      ports: [{ port: 8051 }]
{{- end }}
