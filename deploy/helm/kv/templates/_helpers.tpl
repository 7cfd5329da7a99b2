{{/* The start of every name. It leaves room for the suffixes within the 52 characters of a CronJob's name. */}}
{{- define "kv.name" -}}
{{- $name := contains "kv" .Release.Name | ternary .Release.Name (print .Release.Name "-kv") }}
{{- if gt (len $name) 44 }}{{ fail "the name of the release is too long: use at most 41 characters" }}{{ end }}
{{- $name }}
{{- end }}

{{- define "kv.domain" }}{{ include "kv.name" . }}-nodes.{{ .Release.Namespace }}.svc{{ end }}

{{/* The first three pods always exist, and tell a client of the others. */}}
{{- define "kv.endpoints" -}}
{{- range until 3 }}{{ if . }},{{ end }}{{ include "kv.name" $ }}-{{ . }}.{{ include "kv.domain" $ }}:50051{{ end }}
{{- end }}

{{- define "kv.tlsSecret" }}{{ .Values.tls.existingSecret | default (print (include "kv.name" .) "-node-tls") }}{{ end }}
{{- define "kv.usersSecret" }}{{ .Values.users.existingSecret | default (print (include "kv.name" .) "-users") }}{{ end }}

{{/* The following templates take a list that begins with the root, and ends with the name of a component. */}}
{{- define "kv.labels" -}}
{{- dict "app.kubernetes.io/name" "kv" "app.kubernetes.io/instance" (first .).Release.Name "app.kubernetes.io/component" (last .) | toJson }}
{{- end }}

{{- define "kv.metadata" -}}
name: {{ include "kv.name" (first .) }}-{{ last . }}
namespace: {{ (first .).Release.Namespace | quote }}
labels: {{ include "kv.labels" . }}
{{- end }}

{{/* The start of a pod's template, which ends inside its spec. */}}
{{- define "kv.pod" -}}
{{- $values := (first .).Values -}}
metadata:
  labels: {{ include "kv.labels" . }}
  annotations: {{ toJson $values.podAnnotations }}
spec:
  enableServiceLinks: false
  securityContext: {{ toJson $values.podSecurityContext }}
  nodeSelector: {{ toJson $values.nodeSelector }}
  tolerations: {{ toJson $values.tolerations }}
  imagePullSecrets: [{{ range $values.image.pullSecrets }}{ name: {{ quote . }} }, {{ end }}]
{{- end }}

{{- define "kv.container" -}}
{{- $root := first . -}}
name: {{ last . }}
{{- with $root.Values.image }}
image: {{ required "set image.repository to the image that deploy/Dockerfile builds" .repository }}:{{ .tag | default $root.Chart.AppVersion }}
imagePullPolicy: {{ .pullPolicy }}
{{- end }}
securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
{{- end }}

{{- define "kv.jobResources" }}{ requests: { cpu: 50m, memory: 128Mi }, limits: { memory: 512Mi } }{{ end }}

{{/* The spec of a Job that runs one of scripts/ with the service account of the same name. The second item names the ConfigMap. */}}
{{- define "kv.scriptJob" -}}
{{- $root := first . }}{{ $name := include "kv.name" $root -}}
backoffLimit: {{ eq (last .) "prepare" | ternary 0 6 }} # A refusal of the first hook is final.
template:
  {{- include "kv.pod" . | nindent 2 }}
    restartPolicy: Never
    serviceAccountName: {{ $name }}-{{ last . }}
    containers:
      - {{- include "kv.container" . | nindent 8 }}
        command: [node, /scripts/{{ last . }}.mjs]
        env:
          - { name: TMPDIR, value: /tmp }
          - { name: NAME, value: {{ $name }} }
          - { name: ENDPOINTS, value: {{ include "kv.endpoints" $root | quote }} }
          - { name: VALUES, value: {{ pick $root.Values "replicas" "tls" "users" "gateway" "monitoring" "backup" "restore" | toJson | quote }} }
        resources: {{ include "kv.jobResources" . }}
        volumeMounts: [{ name: scripts, mountPath: /scripts }, { name: tmp, mountPath: /tmp }]
    volumes:
      - { name: scripts, configMap: { name: {{ $name }}-{{ index . 1 }} } }
      - { name: tmp, emptyDir: { medium: Memory } } # Keys pass through it.
{{- end }}

{{/* A service account with a role, which ends before the role's rules. The second item holds the annotations. */}}
{{- define "kv.account" -}}
{{- $name := print (include "kv.name" (first .)) "-" (last .) }}
{{- $metadata := print (include "kv.metadata" .) "\nannotations: " (index . 1 | toJson) -}}
apiVersion: v1
kind: ServiceAccount
metadata: {{- $metadata | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{- $metadata | nindent 2 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }} }
subjects: [{ kind: ServiceAccount, name: {{ $name }}, namespace: {{ (first .).Release.Namespace | quote }} }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{- $metadata | nindent 2 }}
{{- end }}
