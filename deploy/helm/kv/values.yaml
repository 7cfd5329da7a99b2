image:
  # The image that deploy/Dockerfile builds, without its tag. This is the only value that you have to give.
  repository: ''
  # The default is the version of the chart.
  tag: ''
  pullPolicy: IfNotPresent
  # The names of Secrets with the credentials of a private registry.
  pullSecrets: []

# The number of nodes, at least 3. Raising it grows the cluster. Before you lower it, remove the members that go.
replicas: 3

# A node uses up to one core, and refuses puts at 60 % of its memory limit.
resources:
  requests: { cpu: 500m, memory: 2Gi }
  limits: { memory: 2Gi }

# Each node has a volume, which needs room for five times its data.
storage:
  size: 10Gi
  # The default is the cluster's default storage class.
  className: ''

# Further flags of kv-node without their dashes, such as `evict-prefix: ['cache:']` or `quota: ['reports:=1000000000']`.
# replication-factor and partitions are for a new cluster. Later, only `kv node factor` changes the factor.
settings: {}

# With `required`, each node needs a machine of its own. Use `preferred` only for a trial on fewer machines.
podAntiAffinity: required

zones:
  # Spreads the pods and the copies of each key over the zones. It grants the right to read Nodes, which have the zone as a label.
  enabled: false
  label: topology.kubernetes.io/zone

tls:
  # A Secret with tls.crt, tls.key and ca.crt, for the nodes. Without it, the chart makes an authority and all certificates.
  existingSecret: ''
  # The chart's certificates last a year, and are renewed on this schedule. With '' they are renewed only by hand.
  renewalSchedule: 0 4 1 * *

users:
  # A Secret with users.yaml and app-token. Backups also need backup-token and admin-token, and monitoring needs metrics-token.
  existingSecret: ''

gateway:
  # Runs the Redis gateway, with TLS. Its clients give the token of a user as their password.
  enabled: false
  replicas: 2
  # Lets commands wait this long through an outage, such as 300000, instead of getting TRYAGAIN after 3 s. With 0 only pub/sub waits.
  maxWaitMs: 0
  # Further flags of kv-redis, such as ['--key-prefix', 'redis:'].
  args: []
  # A Secret with tls.crt and tls.key, for the gateway. It is needed if the nodes have tls.existingSecret.
  existingSecret: ''
  resources:
    requests: { cpu: 100m, memory: 256Mi }
    limits: { memory: 1Gi }

monitoring:
  # Adds a PodMonitor and a PrometheusRule, which need the Prometheus operator.
  enabled: false
  # The labels by which your Prometheus selects them, such as { release: prometheus }.
  labels: {}

networkPolicy:
  # Lets only the pods below, and those of this release, reach the nodes and the gateway.
  enabled: false
  # These peers may use the store. The default is every pod of the namespace.
  clients:
    - podSelector: {}
  # These peers may reach the metrics and the console.
  scrapers:
    - namespaceSelector: {}
      podSelector: { matchLabels: { app.kubernetes.io/name: prometheus } }

backup:
  # Writes checked backups to a volume on a schedule, and keeps the newest ones.
  enabled: false
  schedule: 0 3 * * *
  generations: 7
  # These two apply only when the claim NAME-backups is created. A claim of that name that exists already is used as it is.
  size: 10Gi
  className: ''

# These values prepare the Job that restores a backup. Nothing is restored until you start it.
restore:
  # The claim with the backups. The default is that of this release.
  claim: ''
  # The name of a file there. The default is the newest backup.
  file: ''
  # Further flags of kv import, such as ['--prefix', 'cart:', '--if-absent'].
  args: []

# The following values apply to all pods.
nodeSelector: {}
tolerations: []
podAnnotations: {}
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: { type: RuntimeDefault }
