{{- $name := include "kv.name" . }}
apiVersion: v1
kind: ConfigMap
metadata: {{- include "kv.metadata" (list . "scripts") | nindent 2 }}
data: {{- (.Files.Glob "scripts/*").AsConfig | nindent 2 }}
---
{{- /* The account is no hook, so that the Job goes on after Helm has stopped waiting for it. */}}
{{ include "kv.account" (list . dict "roll") }}
rules:
  - { apiGroups: [apps], resources: [statefulsets], verbs: [get], resourceNames: [{{ $name }}] }
  - { apiGroups: [''], resources: [pods], verbs: [list] }
  - apiGroups: ['']
    resources: [pods/eviction]
    verbs: [create]
    resourceNames: [{{ range until (int .Values.replicas) }}{{ $name }}-{{ . }}, {{ end }}]
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "kv.metadata" (list . "roll") | nindent 2 }}
  annotations:
    helm.sh/hook: post-install,post-upgrade,post-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec: {{- include "kv.scriptJob" (list . "scripts" "roll") | nindent 2 }}
