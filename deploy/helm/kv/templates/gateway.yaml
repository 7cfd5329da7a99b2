{{- if .Values.gateway.enabled }}
{{- if and .Values.tls.existingSecret (not .Values.gateway.existingSecret) }}
{{- fail "with tls.existingSecret the chart has no authority, so the gateway needs its certificate in gateway.existingSecret" }}
{{- end }}
{{- $labels := include "kv.labels" (list . "redis") }}
apiVersion: v1
kind: Service
metadata: {{- include "kv.metadata" (list . "redis") | nindent 2 }}
spec:
  selector: {{ $labels }}
  ports: [{ name: redis, port: 6379 }]
  {{- if .Values.gateway.preferSameZone }}
  {{- if semverCompare "<1.31.0-0" .Capabilities.KubeVersion.Version }}
  {{- fail (print "gateway.preferSameZone needs Kubernetes 1.31 or later, not " .Capabilities.KubeVersion.Version ": turn it off") }}
  {{- end }}
  trafficDistribution: PreferClose # Kubernetes takes the newer name PreferSameZone only from 1.34 on.
  {{- end }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "kv.metadata" (list . "redis") | nindent 2 }}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector: { matchLabels: {{ $labels }} }
---
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "kv.metadata" (list . "redis") | nindent 2 }}
spec:
  replicas: {{ .Values.gateway.replicas }}
  strategy: { rollingUpdate: { maxUnavailable: 0 } }
  selector: { matchLabels: {{ $labels }} }
  template:
    {{- include "kv.pod" (list . "redis") | nindent 4 }}
      automountServiceAccountToken: false
      topologySpreadConstraints:
        {{- range list "kubernetes.io/hostname" .Values.zones.label | uniq }}
        - { topologyKey: {{ quote . }}, maxSkew: 1, whenUnsatisfiable: ScheduleAnyway, labelSelector: { matchLabels: {{ $labels }} }, matchLabelKeys: [pod-template-hash] }
        {{- end }}
      {{- if .Values.zones.enabled }}
      # The nodes' account may read Nodes already. Binding another account to that role would need rights on the whole cluster.
      serviceAccountName: {{ include "kv.name" . }}-nodes
      initContainers:
        - {{- include "kv.container" (list . "zone") | nindent 10 }}
          # The time is limited because a network policy may drop the calls to the API server.
          command:
            - sh
            - -c
            - timeout 15 node /scripts/zone.mjs "$1" /zone/zone.json || echo The gateway starts without a zone.
            - sh
            - {{ .Values.zones.label | quote }}
          env: [{ name: MACHINE, valueFrom: { fieldRef: { fieldPath: spec.nodeName } } }]
          # With the gateway's own resources, the pod keeps its class of service and its share of a quota.
          resources: {{ toJson .Values.gateway.resources }}
          volumeMounts:
            - { name: scripts, mountPath: /scripts }
            - { name: zone, mountPath: /zone }
            - { name: account, mountPath: /var/run/secrets/kubernetes.io/serviceaccount }
      {{- end }}
      containers:
        - {{- include "kv.container" (list . "redis") | nindent 10 }}
          {{- /* kv-redis reads no file of settings, so a shell passes on the zone that the init container has found. */}}
          {{- $inZone := `sh, -c, 'if [ -s /zone/zone.json ]; then export KV_ZONE="$$(node -p "require(\"/zone/zone.json\").zone")"; fi; exec "$@"', sh, ` }}
          command: [{{ include "kv.listening" . }}, {{ if .Values.zones.enabled }}{{ $inZone }}{{ end }}kv-redis, --listen-tls-cert, /etc/kv/tls.crt, --listen-tls-key, /etc/kv/tls.key]
          {{- $wait := .Values.gateway.maxWaitMs | int }}
          {{- $close := ternary (list "--close-in-outage") list (.Values.gateway.closeInOutage | default false) }}
          {{- $order := ternary (list "--unordered") list (.Values.gateway.unordered | default false) }}
          {{- $cache := list }}
          {{- with .Values.gateway.collectionCacheSize }}
          {{- $cache = list "--collection-cache-size" (kindIs "string" . | ternary . (int64 . | toString)) }}
          {{- end }}
          args: {{ concat (ternary (list "--max-wait-ms" (toString $wait)) list (gt $wait 0)) $close $order $cache .Values.gateway.args | default list | toJson | replace "$" "$$" }}
          # The gateway has no token and no client certificate, so its clients have only the rights of their own tokens.
          env:
            - { name: KV_ENDPOINTS, value: {{ include "kv.endpoints" . | quote }} }
            - { name: KV_TLS_CA, value: /etc/kv/ca.crt }
            - { name: POD_IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }
            {{- if .Values.monitoring.enabled }}
            - { name: KV_REDIS_HTTP_HOST, value: 0.0.0.0 }
            - { name: KV_REDIS_HTTP_PORT, value: '8051' }
            {{- end }}
          ports: [{ name: redis, containerPort: 6379 }, { name: http, containerPort: 8051 }]
          # There is no liveness or startup probe, because closeInOutage closes this port, and a restart brings no cluster back.
          readinessProbe: { tcpSocket: { port: redis }, periodSeconds: 2 }
          # The service sends new connections for a moment after the pod was told to stop.
          lifecycle: { preStop: { exec: { command: [sleep, '5'] } } }
          resources: {{ toJson .Values.gateway.resources }}
          volumeMounts:
            - { name: secrets, mountPath: /etc/kv }
            {{- if .Values.zones.enabled }}
            - { name: zone, mountPath: /zone }
            {{- end }}
      volumes:
        - name: secrets
          projected:
            defaultMode: 288 # This is 0440.
            sources:
              - secret: { name: {{ include "kv.tlsSecret" . | quote }}, items: [{ key: ca.crt, path: ca.crt }] }
              - secret:
                  name: {{ .Values.gateway.existingSecret | default (print (include "kv.name" .) "-gateway-tls") | quote }}
                  items: [{ key: tls.crt, path: tls.crt }, { key: tls.key, path: tls.key }]
        {{- if .Values.zones.enabled }}
        - { name: zone, emptyDir: { medium: Memory } }
        {{- include "kv.zoneVolumes" . | nindent 8 }}
        {{- end }}
{{- end }}
