{{- /* This hook runs before the release's own resources exist, so it brings its own. Its rights end with it. */}}
{{- $name := include "kv.name" . }}
{{- $hook := dict "helm.sh/hook" "pre-install,pre-upgrade,pre-rollback" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
{{ include "kv.account" (list . $hook "prepare") }}
rules:
  - { apiGroups: [''], resources: [secrets], verbs: [create] }
  - apiGroups: ['']
    resources: [secrets]
    verbs: [get]
    resourceNames:
      {{- range list "ca" "node-tls" "gateway-tls" "users" "app" }}
      - {{ $name }}-{{ . }}
      {{- end }}
      {{- range compact (list .Values.tls.existingSecret .Values.users.existingSecret .Values.gateway.existingSecret) }}
      - {{ quote . }}
      {{- end }}
  - { apiGroups: [''], resources: [persistentvolumeclaims], verbs: [list, create] }
  - { apiGroups: [apps], resources: [statefulsets], verbs: [get, delete], resourceNames: [{{ $name }}] }
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "kv.metadata" (list . "prepare") | nindent 2 }}
  annotations: {{ toJson $hook }}
data: {{- (.Files.Glob "scripts/*").AsConfig | nindent 2 }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "kv.metadata" (list . "prepare") | nindent 2 }}
  annotations: {{ merge (dict "helm.sh/hook-weight" "1" "helm.sh/hook-output-log-policy" "hook-failed") $hook | toJson }}
spec: {{- include "kv.scriptJob" (list . "prepare" "prepare") | nindent 2 }}
