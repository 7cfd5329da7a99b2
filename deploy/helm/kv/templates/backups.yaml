{{- /* The template of a pod that runs a command. It takes the root, the command, the claim for /backups if any, the user, and the component. */}}
{{- define "kv.backupPod" -}}
{{- $root := first . }}{{ $claim := index . 2 }}{{ $component := last . }}
{{- $bucket := eq $component "backup" | ternary dict $root.Values.backup -}}
{{ include "kv.pod" . }}
  restartPolicy: {{ eq $component "follower" | ternary "Always" "Never" }}
  automountServiceAccountToken: false
  {{- with $bucket.serviceAccountName }}
  serviceAccountName: {{ quote . }}
  {{- end }}
  containers:
    - {{- include "kv.container" . | nindent 6 }}
      command: {{ index . 1 | toJson | replace "$" "$$" }}
      env:
        - { name: KV_ENDPOINTS, value: {{ include "kv.endpoints" $root | quote }} }
        - { name: KV_TLS_CA, value: /etc/kv/ca.crt }
        - { name: KV_TOKEN_FILE, value: /etc/kv/token }
        {{- if eq $component "follower" }}
        - { name: POD_IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }
      ports: [{ name: http, containerPort: 8051 }]
        {{- end }}
      {{- with $bucket.bucketSecret }}
      envFrom: [{ secretRef: { name: {{ quote . }} } }]
      {{- end }}
      resources: {{ include "kv.jobResources" . }}
      volumeMounts:
        - { name: secrets, mountPath: /etc/kv }
      {{- if $claim }}
        - { name: backups, mountPath: /backups, readOnly: {{ eq $component "restore" }} }
      workingDir: /backups
      {{- end }}
  volumes:
    {{- if $claim }}
    - { name: backups, persistentVolumeClaim: { claimName: {{ quote $claim }} } }
    {{- end }}
    - name: secrets
      projected:
        defaultMode: 288 # This is 0440.
        sources:
          - secret: { name: {{ include "kv.tlsSecret" $root | quote }}, items: [{ key: ca.crt, path: ca.crt }] }
          - secret: { name: {{ include "kv.usersSecret" $root | quote }}, items: [{ key: {{ index . 3 }}-token, path: token }] }
{{- end }}

{{- /* The spec of a Job with such a pod. */}}
{{- define "kv.backupJob" -}}
backoffLimit: 2
activeDeadlineSeconds: 21600 # A Job that cannot start must not keep the following ones from running.
template: {{- include "kv.backupPod" . | nindent 2 }}
{{- end }}

{{- $claim := print (include "kv.name" .) "-backups" }}
{{- if .Values.backup.enabled }}
{{- $command := list "kv-backup" "/backups" (toString .Values.backup.generations) }}
apiVersion: batch/v1
kind: CronJob
metadata: {{- include "kv.metadata" (list . "backup") | nindent 2 }}
spec:
  schedule: {{ .Values.backup.schedule | quote }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec: {{- include "kv.backupJob" (list . $command $claim "backup" "backup") | nindent 6 }}
{{- end }}
{{- with .Values.backup.destination }}
{{- $script := `exec kv backup --follow --http-host "$POD_IP" --http-port 8051 ${1:+"--keep=$1"} "$2"` }}
{{- if eq (toString $.Values.backup.pause) "false" }}{{ $script = print $script " --no-pause" }}{{ end }}
{{- $command := list "sh" "-c" $script "follower" ($.Values.backup.keep | default "") . }}
---
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "kv.metadata" (list $ "follower") | nindent 2 }}
spec:
  selector: { matchLabels: {{ include "kv.labels" (list $ "follower") }} }
  template: {{- include "kv.backupPod" (list $ $command "" "backup" "follower") | nindent 4 }}
{{- end }}
{{- $bucket := .Values.restore.destination | default (empty .Values.restore.claim | ternary .Values.backup.destination "") | default "" }}
{{- $claim = .Values.restore.claim | default (.Values.backup.enabled | ternary $claim "") }}
{{- if or $claim $bucket }}
{{- /* RESTORE_FLAGS belongs to one Job. If it is set, it and RESTORE_FILE replace the values, which stay in the release. */}}
{{- $script := `set -e; newest=${1:-$(printf '%s\n' kv-*.ndjson.gz | tail -n 1)}; file=${RESTORE_FILE:-$2}; shift 2
if [ -n "${RESTORE_FLAGS+set}" ]; then set -f; file=$RESTORE_FILE; set -- $RESTORE_FLAGS
elif [ $# != 0 ]; then echo "warning: this restore may be partial, because the release has restore.args"; fi
file=${file:-$newest}; echo "restoring $file" "$@"; case $file in s3://*) ;; *) file=./$file ;; esac; exec kv import "$@" "$file"` }}
{{- $command := concat (list "sh" "-c" $script "restore" $bucket .Values.restore.file) .Values.restore.args }}
---
# This CronJob never runs. It is the template for `kubectl create job --from`.
apiVersion: batch/v1
kind: CronJob
metadata: {{- include "kv.metadata" (list . "restore") | nindent 2 }}
spec:
  schedule: 0 0 31 2 *
  suspend: true
  jobTemplate:
    spec: {{- include "kv.backupJob" (list . $command $claim "admin" "restore") | nindent 6 }}
{{- end }}
