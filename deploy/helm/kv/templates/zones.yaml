{{- if .Values.zones.enabled }}
{{- $account := print (include "kv.name" .) "-nodes" }}
{{- $role := print $account "." .Release.Namespace }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: {{ $role }}, labels: {{ include "kv.labels" (list . "nodes") }} }
rules: [{ apiGroups: [''], resources: [nodes], verbs: [get] }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: {{ $role }}, labels: {{ include "kv.labels" (list . "nodes") }} }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $role }} }
subjects: [{ kind: ServiceAccount, name: {{ $account }}, namespace: {{ .Release.Namespace | quote }} }]
{{- end }}
