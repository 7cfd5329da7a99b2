{{- /* The first hook runs before the release's own resources exist, so the hooks bring their own. Their rights end with them. */}}
{{- $name := include "kv.name" . }}{{ $runsHooks := include "kv.runsHooks" . }}
{{- $before := "pre-install,pre-upgrade,pre-rollback" }}{{ $after := "post-upgrade,post-rollback" }}
{{- $policy := dict "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
{{- $both := merge (dict "helm.sh/hook" (print $before "," $after)) $policy }}
{{- $job := merge (dict "helm.sh/hook-weight" "1" "helm.sh/hook-output-log-policy" "hook-failed") $policy }}
{{ include "kv.account" (list . $both "prepare") }}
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
  {{- if $runsHooks }}
  - { apiGroups: [''], resources: [secrets], verbs: [deletecollection] } # This is for Helm's record of a refused rollback.
  - { apiGroups: [apps], resources: [statefulsets], verbs: [get, patch], resourceNames: [{{ $name }}] }
  {{- end }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "kv.metadata" (list . "prepare") | nindent 2 }}
  annotations: {{ toJson $both }}
data: {{- (.Files.Glob "scripts/*").AsConfig | nindent 2 }}
---
{{- $values := pick .Values "replicas" "tls" "users" "gateway" "monitoring" "backup" "restore" | toJson }}
{{- $variables := dict "ENDPOINTS" (include "kv.endpoints" .) "VALUES" $values "RELEASE" ($runsHooks | empty | ternary "" .Release.Name) }}
{{- $pod := include "kv.scriptPod" (list . "prepare" "prepare" $variables "prepare") }}
apiVersion: batch/v1
kind: Job
metadata:
  # kubectl cannot change a Job. So where no tool replaces it, each content has a name of its own, and the Job deletes itself.
  name: {{ $name }}-prepare{{ if not $runsHooks }}-{{ sha256sum $pod | trunc 8 }}{{ end }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{ include "kv.labels" (list . "prepare") }}
  annotations: {{ merge (dict "helm.sh/hook" $before) $job | toJson }}
spec:
  backoffLimit: 0 # A refusal is final.
  {{- if not $runsHooks }}
  activeDeadlineSeconds: 600
  ttlSecondsAfterFinished: 600
  {{- end }}
  template: {{- $pod | nindent 4 }}
{{- if $runsHooks }}
---
{{- $pod := include "kv.nodePod" . }}
{{- $variables := dict "TEMPLATE" (fromYaml $pod | toJson) "CHECKSUM" (sha256sum $pod) }}
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "kv.metadata" (list . "tidy") | nindent 2 }}
  annotations: {{ merge (dict "helm.sh/hook" $after) $job | toJson }}
spec:
  template: {{- include "kv.scriptPod" (list . "prepare" "prepare" $variables "tidy") | nindent 4 }}
---
# This Job has the roller's account, because Helm deletes that of the hooks when it stops waiting.
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "kv.metadata" (list . "roll") | nindent 2 }}
  annotations: {{ merge (dict "helm.sh/hook" (print "post-install," $after) "helm.sh/hook-weight" "2") $job | toJson }}
spec:
  template: {{- include "kv.scriptPod" (list . "scripts" "roller" dict "roll") | nindent 4 }}
{{- end }}
