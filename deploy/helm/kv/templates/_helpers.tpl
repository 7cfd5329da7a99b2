{{/* The start of every name. It leaves room for the suffixes within the 52 characters of a CronJob's name. */}}
{{- define "kv.name" -}}
{{- $chart := .Values.nameOverride | default "kv" }}
{{- $name := .Values.fullnameOverride | default (contains $chart .Release.Name | ternary .Release.Name (print .Release.Name "-" $chart)) }}
{{- if gt (len $name) 44 }}{{ fail (print "the name " $name " is too long: give fullnameOverride at most 44 characters") }}{{ end }}
{{- $name }}
{{- end }}

{{/* Is not empty if Helm, Flux or Argo CD will run the hooks. They know the cluster's kinds, and a plain `helm template` does not. */}}
{{- define "kv.runsHooks" }}{{ if .Capabilities.APIVersions.Has "v1/Pod" }}yes{{ end }}{{ end }}

{{- define "kv.domain" }}{{ include "kv.name" . }}-nodes.{{ .Release.Namespace }}.svc{{ end }}

{{/* The first three pods always exist, and tell a client of the others. */}}
{{- define "kv.endpoints" -}}
{{- range until 3 }}{{ if . }},{{ end }}{{ include "kv.name" $ }}-{{ . }}.{{ include "kv.domain" $ }}:50051{{ end }}
{{- end }}

{{- define "kv.tlsSecret" }}{{ .Values.tls.existingSecret | default (print (include "kv.name" .) "-node-tls") }}{{ end }}
{{- define "kv.usersSecret" }}{{ .Values.users.existingSecret | default (print (include "kv.name" .) "-users") }}{{ end }}

{{/* The following templates take a list that begins with the root, and ends with the name of a component. */}}
{{- define "kv.labels" -}}
{{- dict "app.kubernetes.io/name" ((first .).Values.nameOverride | default "kv") "app.kubernetes.io/instance" (first .).Release.Name "app.kubernetes.io/component" (last .) | toJson }}
{{- end }}

{{- define "kv.metadata" -}}
name: {{ include "kv.name" (first .) }}-{{ last . }}
namespace: {{ (first .).Release.Namespace | quote }}
labels: {{ include "kv.labels" . }}
{{- end }}

{{/* The start of every pod, which ends inside its spec. The values under `gateway` and `jobs` replace the common ones for those pods. */}}
{{- define "kv.pod" -}}
{{- $values := (first .).Values }}{{ $labels := include "kv.labels" . | fromJson }}
{{- $section := get (dict "nodes" dict "redis" $values.gateway) (last .) }}
{{- $pod := deepCopy $values }}
{{- range $key, $value := kindIs "map" $section | ternary $section $values.jobs }}{{ $_ := set $pod $key $value }}{{ end }}
{{- $affinity := $pod.affinity | default dict }}
{{- if eq (last .) "nodes" }}
{{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" $labels) }}
{{- if eq $values.podAntiAffinity "preferred" }}{{ $term = dict "weight" 100 "podAffinityTerm" $term }}{{ end }}
{{- $kind := print $values.podAntiAffinity "DuringSchedulingIgnoredDuringExecution" }}
{{- $anti := $affinity.podAntiAffinity | default dict }}
{{- $anti = set $anti $kind (append (get $anti $kind | default list) $term) }}
{{- if $values.zones.enabled }}
{{- /* The scheduler's liking for large or idle machines can outweigh the spread alone, but not the spread and this term together. */}}
{{- $zoneTerm := dict "topologyKey" $values.zones.label "labelSelector" (dict "matchLabels" $labels) }}
{{- $preferred := "preferredDuringSchedulingIgnoredDuringExecution" }}
{{- $anti = set $anti $preferred (append (get $anti $preferred | default list) (dict "weight" 100 "podAffinityTerm" $zoneTerm)) }}
{{- /* An autoscaler puts this taint on idle machines, and the scheduler would weigh it above the spread. */}}
{{- $spare := dict "key" "DeletionCandidateOfClusterAutoscaler" "operator" "Exists" "effect" "PreferNoSchedule" }}
{{- $pod = set $pod "tolerations" (append ($pod.tolerations | default list) $spare) }}
{{- $affinity = set $affinity "nodeAffinity" (include "kv.requireZone" (list $affinity.nodeAffinity $values.zones.label) | fromJson) }}
{{- end }}
{{- $affinity = set $affinity "podAntiAffinity" $anti }}
{{- end -}}
metadata:
  labels: {{ merge (dict) $labels ($pod.podLabels | default dict) | toJson }}
  annotations: {{ toJson $pod.podAnnotations }}
spec:
  enableServiceLinks: false
  securityContext: {{ toJson $values.podSecurityContext }}
  nodeSelector: {{ toJson $pod.nodeSelector }}
  tolerations: {{ toJson $pod.tolerations }}
  {{- with $affinity }}
  affinity: {{ toJson . }}
  {{- end }}
  {{- with $pod.priorityClassName }}
  priorityClassName: {{ quote . }}
  {{- end }}
  imagePullSecrets: [{{ range $values.image.pullSecrets }}{ name: {{ quote . }} }, {{ end }}]
{{- end }}

{{/*
Takes the user's node affinity and the zone's label, and excludes the machines without that label, where a node cannot start.
A machine needs to match only one of the terms, so each term gets the condition.
*/}}
{{- define "kv.requireZone" -}}
{{- $nodeAffinity := first . | default dict }}
{{- $required := "requiredDuringSchedulingIgnoredDuringExecution" }}
{{- $terms := (get $nodeAffinity $required | default dict).nodeSelectorTerms | default (list dict) }}
{{- $hasZone := dict "key" (last .) "operator" "Exists" }}
{{- range $terms }}
{{- $_ := set . "matchExpressions" (append (.matchExpressions | default list) $hasZone) }}
{{- end }}
{{- set $nodeAffinity $required (dict "nodeSelectorTerms" $terms) | toJson }}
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

{{/* The resources of every other container than those of the nodes and the gateway. A namespace that demands a CPU limit accepts that of the nodes. */}}
{{- define "kv.jobResources" -}}
{{- $values := (first .).Values }}
{{- $limits := merge (dict "memory" "512Mi") (pick (($values.resources).limits | default dict) "cpu") }}
{{- ($values.jobs).resources | default (dict "requests" (dict "cpu" "50m" "memory" "128Mi") "limits" $limits) | toJson }}
{{- end }}

{{/* The start of a command that listens on all addresses of its pod. The image's 0.0.0.0 leaves out IPv6, and `::` fails on a machine without it. */}}
{{- define "kv.listening" -}}
sh, -c, 'case $POD_IP in *:*) export KV_HOST=:: KV_HTTP_HOST=:: KV_REDIS_HOST=:: KV_REDIS_HTTP_HOST=:: ;; esac; exec "$@"', sh
{{- end }}

{{/* The volumes that an init container needs to run scripts/zone.mjs. */}}
{{- define "kv.zoneVolumes" -}}
- { name: scripts, configMap: { name: {{ include "kv.name" . }}-scripts } }
# Only the init container gets the token of the service account.
- name: account
  projected:
    sources:
      - serviceAccountToken: { path: token }
      - configMap: { name: kube-root-ca.crt }
{{- end }}

{{/* The template of a pod that runs one of scripts/. It takes the root, the ConfigMap, the account, further variables, and the script. */}}
{{- define "kv.scriptPod" -}}
{{- $root := first . }}{{ $name := include "kv.name" $root -}}
{{ include "kv.pod" . }}
  restartPolicy: {{ eq (last .) "roller" | ternary "Always" "Never" }}
  serviceAccountName: {{ $name }}-{{ index . 2 }}
  containers:
    - {{- include "kv.container" . | nindent 6 }}
      command: [node, /scripts/{{ last . }}.mjs]
      env:
        - { name: TMPDIR, value: /tmp }
        - { name: NAME, value: {{ $name }} }
        {{- range $variable, $text := index . 3 }}
        - { name: {{ $variable }}, value: {{ replace "$" "$$" $text | quote }} }
        {{- end }}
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
