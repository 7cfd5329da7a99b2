# Three nodes on three machines. Set the image below, then: kubectl apply -f deploy/kubernetes.yaml
apiVersion: v1
kind: Service
metadata:
  name: kv-nodes # It gives each pod a name, for the other nodes.
spec:
  clusterIP: None
  publishNotReadyAddresses: true # A node is ready only when it has met the others.
  selector: { app: kv }
  ports: [{ name: grpc, port: 50051 }]
---
apiVersion: v1
kind: Service
metadata:
  name: kv # For clients: KV_ENDPOINTS=kv:50051
spec:
  selector: { app: kv }
  ports: [{ name: grpc, port: 50051 }]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: kv
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app: kv } }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: kv
spec:
  replicas: 3 # As many as KV_PEERS names. To grow, add to both.
  serviceName: kv-nodes
  podManagementPolicy: Parallel # Otherwise the first pod would wait for the others, and they for it.
  # With that policy a rolling update would stop a pod even while another one is not ready, and ignore the disruption budget.
  # So applying a change stops no pod. Run deploy/restart-pods.sh afterwards.
  updateStrategy: { type: OnDelete, rollingUpdate: null }
  selector: { matchLabels: { app: kv } }
  template:
    metadata:
      labels: { app: kv }
    spec:
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector: { matchLabels: { app: kv } }
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: kv
          image: registry.example/kv:0.16.0 # Built from deploy/Dockerfile.
          command: [kv-node]
          env:
            - name: KV_ID
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: NAMESPACE
              valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
            - name: KV_PEERS
              value: kv-0@kv-0.kv-nodes.$(NAMESPACE).svc:50051,kv-1@kv-1.kv-nodes.$(NAMESPACE).svc:50051,kv-2@kv-2.kv-nodes.$(NAMESPACE).svc:50051
            - name: KV_HOST
              value: 0.0.0.0
            - name: KV_DATA_DIR
              value: /data/kv
            - name: KV_HTTP_HOST
              value: 0.0.0.0
            - name: KV_HTTP_PORT
              value: '8051'
          ports:
            - { name: grpc, containerPort: 50051 }
            - { name: http, containerPort: 8051 }
          readinessProbe:
            # /readyz would succeed while a pod that lost its volume still rebuilds. With TLS, add `scheme: HTTPS`.
            httpGet: { path: /rebuilt, port: http }
            periodSeconds: 2
            timeoutSeconds: 2
          resources:
            requests: { cpu: '1', memory: 4Gi }
            limits: { memory: 4Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts: [{ name: data, mountPath: /data }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: 20Gi } }
