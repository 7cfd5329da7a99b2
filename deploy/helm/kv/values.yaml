# A parent chart can name this as the `condition` of its dependency. The chart itself does not read it.
# If one parent has this chart twice, give each a nameOverride.
enabled: true
# Replaces `kv` in the label app.kubernetes.io/name, and in the names. Set these two before the install: other names mean other volumes.
nameOverride: ''
# Replaces the start of all names. By default that is the name of the release, followed by -kv unless it contains kv.
fullnameOverride: ''

image:
  # The image that deploy/Dockerfile builds, without its tag. This is the only value that you have to give.
  repository: ''
  # The default is the version of the chart.
  tag: ''
  pullPolicy: IfNotPresent
  # The names of Secrets with the credentials of a private registry.
  pullSecrets: []

# The number of nodes, at least 3. Raising it grows the cluster. Before you lower it, remove those nodes with `kv node remove`.
replicas: 3

# A node uses up to one core, and rejects puts at 60 % of its memory limit. With 2Gi, a full node has room for about 8,000 clients.
resources:
  requests: { cpu: 500m, memory: 2Gi }
  limits: { memory: 2Gi }

# Each node has a volume, which needs room for five times its data.
storage:
  size: 10Gi
  # The default is the cluster's default storage class.
  className: ''

# Further flags of kv-node without their dashes, such as `evict-prefix: ['cache:']` or `quota: ['reports:=1GiB']`.
# replication-factor and partitions are for a new cluster. Later, only `kv node factor` changes the factor.
settings: {}

# With `required`, each node needs a machine of its own. Use `preferred` only for a trial on fewer machines.
podAntiAffinity: required

zones:
  # Spreads the pods and the copies of each key over the zones, and tells each gateway its zone. It grants permission to read Nodes, which have the zone as a label.
  # The spread is a preference. If all machines of a zone have a PreferNoSchedule taint other than the Cluster Autoscaler's, add it to tolerations.
  # If more than 100 machines suit the pods, the scheduler compares only a sample, which can miss a zone. Narrow the choice with nodeSelector.
  enabled: false
  # The nodes' pods stay Pending if no machine has this label.
  label: topology.kubernetes.io/zone

tls:
  # A Secret with tls.crt, tls.key and ca.crt, for the nodes. Without it, the chart makes a CA and all certificates.
  existingSecret: ''
  # The chart's certificates last a year, and are renewed on this schedule. With '' they are renewed only by hand.
  renewalSchedule: 0 4 1 * *

users:
  # A Secret with users.yaml and app-token. Backups also need backup-token and admin-token, and monitoring needs metrics-token.
  existingSecret: ''

gateway:
  # Runs the Redis gateway, with TLS. Its clients give the token of a user as their password.
  enabled: false
  # A drain takes one gateway at a time, so keep at least two.
  replicas: 2
  # Lets commands wait this long through an outage, such as 300000, instead of getting TRYAGAIN after 3 s. With 0 only pub/sub waits.
  maxWaitMs: 0
  # Closes the connections and the port while the cluster has no quorum, for applications that then do without their cache.
  closeInOutage: false
  # Lets the commands of a connection on different keys take effect in any order, which is faster. It suits caches without tags.
  unordered: false
  # The memory for collections that a gateway keeps decoded, such as 512Mi. Empty means 128Mi. Raise the memory limit below with it.
  collectionCacheSize: ''
  # Makes the Service send each client to a gateway in its own zone, if one is ready there. It needs Kubernetes 1.31.
  # Run at least one gateway for each zone. The Service always goes by topology.kubernetes.io/zone, whatever zones.label is.
  preferSameZone: false
  # Further flags of kv-redis, such as ['--key-prefix', 'redis:'].
  args: []
  # A Secret with tls.crt and tls.key, for the gateway. It is needed if the nodes have tls.existingSecret.
  existingSecret: ''
  resources:
    requests: { cpu: 100m, memory: 256Mi }
    limits: { memory: 1Gi }

monitoring:
  # Adds PodMonitors and a PrometheusRule, which need the Prometheus operator. The nodes are scraped as the job NAMESPACE/NAME.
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
  # A bucket, as s3://BUCKET/PREFIX. A continuous backup then stores the changes there, and a daily export.
  destination: ''
  # Any time this far back can be restored from the bucket, such as 30d or forever. By default the bucket keeps its span, which at first is 7d.
  keep: ''
  # Beside transactions, the continuous backup pauses the cluster for a round trip every ten seconds. Distant regions may set false.
  pause: true
  # A Secret with the variables for the bucket, such as AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_REGION and AWS_ENDPOINT_URL.
  # Add KV_S3_ADDRESSING_STYLE=virtual to it if the store wants the bucket in the host name.
  bucketSecret: ''
  # An account of yours that has a role for the bucket. It and the Secret also serve restores.
  serviceAccountName: ''

  # Writes checked backups to a volume on a schedule, and keeps the newest ones.
  enabled: false
  schedule: 0 3 * * *
  generations: 7
  # These two apply only when the claim NAME-backups is created. A claim of that name that exists already is used as it is.
  size: 10Gi
  className: ''

# These values prepare the Job that restores a backup. Nothing is restored until you start it.
restore:
  # The bucket or the claim with the backups. The default is this release's bucket, or else its claim.
  destination: ''
  claim: ''
  # A file there instead of the newest, and further flags of kv import. These two stay in the release, and apply to later restores too.
  # So rather give them to one Job, as RESTORE_FILE and RESTORE_FLAGS.
  file: ''
  args: []

# The pods other than nodes and gateways: the hooks, the roller, the test, the continuous backup, and the Jobs for backups, restores and certificates.
jobs:
  # The default requests 50m and 128Mi, and has a limit of 512Mi. If the nodes have a CPU limit, it has the same.
  resources: {}

# These six values apply to all pods. Under `gateway` or `jobs`, each of them replaces the common one for those pods.
nodeSelector: {}
tolerations: []
affinity: {} # The nodes also get the terms of podAntiAffinity and zones.
priorityClassName: ''
podLabels: {}
podAnnotations: {}

# With these defaults, the pods meet the Pod Security Standard `restricted`.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: { type: RuntimeDefault }
