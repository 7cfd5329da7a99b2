{{- $name := include "kv.name" . }}
{{- $scripts := (.Files.Glob "scripts/*").AsConfig }}
apiVersion: v1
kind: ConfigMap
metadata: {{- include "kv.metadata" (list . "scripts") | nindent 2 }}
data: {{- $scripts | nindent 2 }}
---
{{ include "kv.account" (list . dict "roller") }}
rules:
  - { apiGroups: [apps], resources: [statefulsets], verbs: [get], resourceNames: [{{ $name }}] }
  - { apiGroups: [''], resources: [pods], verbs: [list] }
  - apiGroups: ['']
    resources: [pods/eviction]
    verbs: [create]
    resourceNames: [{{ range until (int .Values.replicas) }}{{ $name }}-{{ . }}, {{ end }}]
  - apiGroups: ['']
    resources: [persistentvolumeclaims]
    verbs: [patch]
    resourceNames: [{{ range until (int .Values.replicas) }}data-{{ $name }}-{{ . }}, {{ end }}]
---
# A Job could not be applied twice, and a hook runs only under some tools. This sees every change, however it was made.
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "kv.metadata" (list . "roller") | nindent 2 }}
spec:
  selector: { matchLabels: {{ include "kv.labels" (list . "roller") }} }
  {{- /* With the checksum each change gets a new pod, also if the machine of the present one has died. */}}
  {{- $checksum := print $scripts (include "kv.nodePod" .) | sha256sum }}
  template: {{- include "kv.scriptPod" (list . "scripts" "roller" (dict "CHECKSUM" $checksum) "roller") | nindent 4 }}
