{{- if not .Values.tls.existingSecret }}
{{- $name := include "kv.name" . }}
{{ include "kv.account" (list . dict "renew") }}
rules:
  - { apiGroups: [''], resources: [secrets], verbs: [get], resourceNames: [{{ $name }}-ca] }
  - { apiGroups: [''], resources: [secrets], verbs: [patch], resourceNames: [{{ $name }}-node-tls, {{ $name }}-gateway-tls] }
---
apiVersion: batch/v1
kind: CronJob
metadata: {{- include "kv.metadata" (list . "renew") | nindent 2 }}
spec:
  schedule: {{ .Values.tls.renewalSchedule | default "@yearly" | quote }}
  suspend: {{ not .Values.tls.renewalSchedule }}
  jobTemplate:
    spec:
      template: {{- include "kv.scriptPod" (list . "scripts" "renew" dict "renew") | nindent 8 }}
{{- end }}
