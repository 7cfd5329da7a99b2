{{- /* The spec of a Job that runs a command with a claim in /backups. It takes the root, the command, the claim, the user, and the component. */}}
{{- define "kv.backupJob" -}}
{{- $root := first . -}}
backoffLimit: 2
activeDeadlineSeconds: 21600 # A Job that cannot start must not keep the following ones from running.
template:
  {{- include "kv.pod" . | nindent 2 }}
    restartPolicy: Never
    automountServiceAccountToken: false
    containers:
      - {{- include "kv.container" . | nindent 8 }}
        command: {{ index . 1 | toJson | replace "$" "$$" }}
        workingDir: /backups
        env:
          - { name: KV_ENDPOINTS, value: {{ include "kv.endpoints" $root | quote }} }
          - { name: KV_TLS_CA, value: /etc/kv/ca.crt }
          - { name: KV_TOKEN_FILE, value: /etc/kv/token }
        resources: {{ include "kv.jobResources" . }}
        volumeMounts:
          - { name: backups, mountPath: /backups, readOnly: {{ eq (last .) "restore" }} }
          - { name: secrets, mountPath: /etc/kv }
    volumes:
      - { name: backups, persistentVolumeClaim: { claimName: {{ index . 2 | quote }} } }
      - name: secrets
        projected:
          defaultMode: 288 # This is 0440.
          sources:
            - secret: { name: {{ include "kv.tlsSecret" $root | quote }}, items: [{ key: ca.crt, path: ca.crt }] }
            - secret: { name: {{ include "kv.usersSecret" $root | quote }}, items: [{ key: {{ index . 3 }}-token, path: token }] }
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
{{- if or .Values.backup.enabled .Values.restore.claim }}
{{- /* RESTORE_FLAGS belongs to one Job. If it is set, it and RESTORE_FILE replace the values, which stay in the release. */}}
{{- $script := `set -e; newest=$(printf '%s\n' kv-*.ndjson.gz | tail -n 1); file=${RESTORE_FILE:-$1}; shift
if [ -n "${RESTORE_FLAGS+set}" ]; then set -f; file=$RESTORE_FILE; set -- $RESTORE_FLAGS
elif [ $# != 0 ]; then echo "warning: this restore may be partial, because the release has restore.args"; fi
file=${file:-$newest}; echo "restoring $file" "$@"; exec kv import "$@" "./$file"` }}
{{- $command := concat (list "sh" "-c" $script "restore" .Values.restore.file) .Values.restore.args }}
---
# This CronJob never runs. It is the template for `kubectl create job --from`.
apiVersion: batch/v1
kind: CronJob
metadata: {{- include "kv.metadata" (list . "restore") | nindent 2 }}
spec:
  schedule: 0 0 31 2 *
  suspend: true
  jobTemplate:
    spec: {{- include "kv.backupJob" (list . $command (.Values.restore.claim | default $claim) "admin" "restore") | nindent 6 }}
{{- end }}
