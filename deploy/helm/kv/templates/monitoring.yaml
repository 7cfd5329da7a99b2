{{- if .Values.monitoring.enabled }}
{{- $name := include "kv.name" . }}
{{- $labels := merge (include "kv.labels" (list . "monitoring") | fromJson) .Values.monitoring.labels | toJson }}
{{- $job := printf "%s/%s" .Release.Namespace $name }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata: { name: {{ $name }}, namespace: {{ .Release.Namespace | quote }}, labels: {{ $labels }} }
spec:
  selector: { matchLabels: {{ include "kv.labels" (list . "nodes") }} }
  podMetricsEndpoints:
    - port: http
      interval: 15s
      scheme: https
      tlsConfig:
        ca: { secret: { name: {{ include "kv.tlsSecret" . | quote }}, key: ca.crt } }
        # Prometheus calls the address of a pod, which no certificate names.
        serverName: {{ $name }}-0.{{ include "kv.domain" . }}
      authorization: { credentials: { name: {{ include "kv.usersSecret" . | quote }}, key: metrics-token } }
      relabelings:
        - { targetLabel: job, replacement: {{ quote $job }} }
        # The address of a pod changes at each restart, and its name does not.
        - { targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name] }
---
{{- /* Each of these components has a job of its own, with the suffix that its metrics have after kv_. */}}
{{- range $suffix, $component := dict "redis" (and .Values.gateway.enabled "redis") "backup" (and .Values.backup.destination "follower") }}
{{- if $component }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata: { name: {{ $name }}-{{ $component }}, namespace: {{ $.Release.Namespace | quote }}, labels: {{ $labels }} }
spec:
  selector: { matchLabels: {{ include "kv.labels" (list $ $component) }} }
  podMetricsEndpoints:
    - port: http
      interval: 15s
      relabelings:
        - { targetLabel: job, replacement: {{ print $job "-" $suffix | quote }} }
        - { targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name] }
---
{{- end }}
{{- end }}
{{- /* Every metric is limited to this release's job, or each release would fire the alerts of all. */}}
{{- $rules := .Files.Get "alerts.yaml" | replace `job="kv` (printf `job="%s` $job) | replace "the job kv" (print "the job " $job) }}
{{- $rules = regexReplaceAll `\b(kv_\w+)([^\w{])` $rules "${1}{}${2}" }}
{{- $rules = regexReplaceAll `\b(kv_\w+)\{` $rules (printf `${1}{job="%s",` $job) }}
{{- $rules = regexReplaceAll `\b(kv_(redis|backup)_\w+\{job="[^"]+)` $rules "${1}-${2}" }}
{{- /* The alert on backups remembers a follower for a week, and must end when the release has none any more. */}}
{{- $groups := list }}
{{- range (fromYaml $rules).groups }}{{ if or (ne .name "kv-backup") $.Values.backup.destination }}{{ $groups = append $groups . }}{{ end }}{{ end }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata: { name: {{ $name }}, namespace: {{ .Release.Namespace | quote }}, labels: {{ $labels }} }
spec: {{- dict "groups" $groups | toYaml | nindent 2 }}
{{- end }}
