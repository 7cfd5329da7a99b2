# promtool test rules deploy/prometheus/alerts.test.yaml
# Each series has a sample a minute: 1x5 is six times 1, and 0+60x5 is 0, 60, ... 300.
rule_files: [alerts.yaml]

tests:
  - name: the targets disappear
    interval: 1m
    input_series:
      - { series: 'up{job="kv", instance="a"}', values: 1x4 stale }
    alert_rule_test:
      - { alertname: KvNotScraped, eval_time: 9m, exp_alerts: [] }
      - alertname: KvNotScraped
        eval_time: 10m
        exp_alerts:
          - exp_labels: { job: kv, severity: warning }
            exp_annotations:
              summary: Prometheus has no target in the job kv, so it notices no outage. Check its scrape configuration.

  - name: one node stays down, another only restarts, and at last all are down
    interval: 1m
    input_series:
      - { series: 'up{job="kv", instance="a"}', values: 1 0x12 }
      - { series: 'up{job="kv", instance="b"}', values: 1 1 0 1x6 0x3 }
    alert_rule_test:
      - alertname: KvNodeDown
        eval_time: 3m
        exp_alerts:
          - exp_labels: { job: kv, instance: a, severity: warning }
            exp_annotations:
              summary: a does not answer Prometheus. Read its log, and start it again.
      - { alertname: KvAllNodesDown, eval_time: 9m, exp_alerts: [] }
      - alertname: KvAllNodesDown
        eval_time: 11m
        exp_alerts:
          - exp_labels: { job: kv, severity: critical }
            exp_annotations:
              summary: No node answers Prometheus. Read their logs, and start them again.

  - name: one node crashes again and again, another is upgraded
    interval: 1m
    input_series:
      - { series: 'kv_uptime_seconds{job="kv", instance="a"}', values: 900 20 80 10 70 5 }
      - { series: 'kv_uptime_seconds{job="kv", instance="b"}', values: 900 20+60x4 }
    alert_rule_test:
      - alertname: KvNodeRestarting
        eval_time: 5m
        exp_alerts:
          - exp_labels: { job: kv, instance: a, severity: warning }
            exp_annotations:
              summary: a has restarted 3 times in 30 minutes. Read its log and its exit code.

  - name: one node never begins to serve
    interval: 1m
    input_series:
      - { series: 'kv_serving{job="kv", instance="a"}', values: 0x5 }
      - { series: 'kv_serving{job="kv", instance="b"}', values: 0 0 1x3 }
    alert_rule_test:
      - { alertname: KvNodeNotServing, eval_time: 1m, exp_alerts: [] }
      - alertname: KvNodeNotServing
        eval_time: 5m
        exp_alerts:
          - exp_labels: { job: kv, instance: a, severity: warning }
            exp_annotations:
              summary: a runs, but does not serve. Run kv doctor.

  - name: one member of three is lost, and later a second one
    interval: 1m
    input_series:
      - { series: 'kv_member_up{job="kv", instance="a", member="a"}', values: 1x10 }
      - { series: 'kv_member_up{job="kv", instance="a", member="b"}', values: 1x7 0x2 }
      - { series: 'kv_member_up{job="kv", instance="a", member="c"}', values: 0x10 }
      - { series: 'kv_unreachable_partitions{job="kv", instance="a"}', values: 0x7 256x2 }
      - { series: 'kv_member_up{job="kv", instance="b", member="a"}', values: 1x7 stale }
      - { series: 'kv_member_up{job="kv", instance="b", member="b"}', values: 1x7 stale }
      - { series: 'kv_member_up{job="kv", instance="b", member="c"}', values: 0x7 stale }
    alert_rule_test:
      - alertname: KvMemberUnreachable
        eval_time: 5m
        exp_alerts:
          - exp_labels: { job: kv, member: c, severity: warning }
            exp_annotations:
              summary: 2 node(s) cannot reach c. Run kv doctor.
      - { alertname: KvMajorityUnreachable, eval_time: 7m, exp_alerts: [] }
      - alertname: KvMajorityUnreachable
        eval_time: 9m
        exp_alerts:
          - exp_labels: { job: kv, instance: a, severity: critical }
            exp_annotations:
              summary: a does not reach a majority of the replicas of some keys. Run kv doctor.

  - name: with zones, b reaches every quorum among half of the members, and a1 reaches none among most
    interval: 1m
    input_series:
      - { series: 'kv_member_up{job="kv", instance="b", member="a1"}', values: 0x5 }
      - { series: 'kv_member_up{job="kv", instance="b", member="b"}', values: 1x5 }
      - { series: 'kv_unreachable_partitions{job="kv", instance="b"}', values: 0x5 }
      - { series: 'kv_member_up{job="kv", instance="a1", member="a1"}', values: 1x5 }
      - { series: 'kv_member_up{job="kv", instance="a1", member="a2"}', values: 1x5 }
      - { series: 'kv_member_up{job="kv", instance="a1", member="b"}', values: 0x5 }
      - { series: 'kv_unreachable_partitions{job="kv", instance="a1"}', values: 256x5 }
    alert_rule_test:
      - alertname: KvMajorityUnreachable
        eval_time: 5m
        exp_alerts:
          - exp_labels: { job: kv, instance: a1, severity: critical }
            exp_annotations:
              summary: a1 does not reach a majority of the replicas of some keys. Run kv doctor.

  - name: callers are refused for their own mistakes, and later the cluster fails them
    interval: 1m
    input_series:
      - { series: 'kv_call_duration_seconds_count{job="kv", instance="a", service="kv"}', values: 0+100x20 }
      - {
          series: 'kv_call_errors_total{job="kv", instance="a", service="kv", code="permission-denied"}',
          values: 0+50x20,
        }
      - {
          series: 'kv_call_errors_total{job="kv", instance="a", service="replica", code="timeout"}',
          values: 0+50x20,
        }
      - {
          series: 'kv_call_errors_total{job="kv", instance="a", service="kv", code="unavailable"}',
          values: 0x9 0+25x10,
        }
    alert_rule_test:
      - { alertname: KvRequestsFailing, eval_time: 10m, exp_alerts: [] }
      - alertname: KvRequestsFailing
        eval_time: 20m
        exp_alerts:
          - exp_labels: { job: kv, severity: critical }
            exp_annotations:
              summary: 25% of the requests fail. Run kv doctor.

  - name: a node refuses requests for load
    interval: 1m
    input_series:
      - { series: 'kv_call_duration_seconds_count{job="kv", instance="a", service="kv"}', values: 0+100x20 }
      - {
          series: 'kv_call_errors_total{job="kv", instance="a", service="kv", call="put", code="overloaded"}',
          values: 0+50x20,
        }
    alert_rule_test:
      - { alertname: KvRequestsFailing, eval_time: 10m, exp_alerts: [] }
      - { alertname: KvOverloaded, eval_time: 5m, exp_alerts: [] }
      - alertname: KvOverloaded
        eval_time: 20m
        exp_alerts:
          - exp_labels: { job: kv, severity: warning }
            exp_annotations:
              summary: 50% of the requests are rejected for overload, and have to be retried. Run kv doctor.

  - name: clients get over failed calls to replicas, an old epoch, a stopping node and overtaken updates
    interval: 1m
    input_series:
      - { series: 'kv_call_duration_seconds_count{job="kv", instance="a", service="kv"}', values: 0+100x20 }
      - {
          series: 'kv_call_errors_total{job="kv", instance="a", service="kv", call="replicaRead", code="corrupt"}',
          values: 0+10x20,
        }
      - {
          series: 'kv_call_errors_total{job="kv", instance="a", service="kv", call="replicaWrite", code="timeout"}',
          values: 0+10x20,
        }
      - {
          series: 'kv_call_errors_total{job="kv", instance="a", service="kv", call="ticket", code="unavailable"}',
          values: 0+10x20,
        }
      - {
          series: 'kv_call_errors_total{job="kv", instance="a", service="kv", call="put", code="wrong-epoch"}',
          values: 0+10x20,
        }
      - {
          series: 'kv_call_errors_total{job="kv", instance="a", service="kv", call="put", code="closed"}',
          values: 0+10x20,
        }
      - {
          series: 'kv_call_errors_total{job="kv", instance="a", service="kv", call="increment", code="unavailable"}',
          values: 0+10x20,
        }
      - { series: 'kv_fences_total{job="kv", instance="a", answer="not-applied"}', values: 0+10x20 }
    alert_rule_test:
      - { alertname: KvRequestsFailing, eval_time: 10m, exp_alerts: [] }

  - name: one node of three refuses because it is unhealthy, and later a second one does
    interval: 1m
    input_series:
      - { series: 'kv_call_duration_seconds_count{job="kv", instance="a", service="kv"}', values: 0+100x20 }
      - { series: 'kv_call_duration_seconds_count{job="kv", instance="b", service="kv"}', values: 0+100x20 }
      - {
          series: 'kv_call_errors_total{job="kv", instance="a", service="kv", call="put", code="unavailable"}',
          values: 0+50x20,
        }
      - {
          series: 'kv_call_errors_total{job="kv", instance="b", service="kv", call="put", code="unavailable"}',
          values: 0x10 50+50x9,
        }
      - { series: 'kv_sick{job="kv", instance="a"}', values: 1x20 }
      - { series: 'kv_sick{job="kv", instance="b"}', values: 0x10 1x9 }
      - { series: 'kv_sick{job="kv", instance="c"}', values: 0x20 }
    alert_rule_test:
      - { alertname: KvRequestsFailing, eval_time: 10m, exp_alerts: [] }
      - alertname: KvRequestsFailing
        eval_time: 20m
        exp_alerts:
          - exp_labels: { job: kv, severity: critical }
            exp_annotations:
              summary: 50% of the requests fail. Run kv doctor.

  - name: one node of three refuses because it does not serve, and later the others lack a quorum
    interval: 1m
    input_series:
      - { series: 'kv_call_duration_seconds_count{job="kv", instance="a", service="kv"}', values: 0+100x20 }
      - { series: 'kv_call_duration_seconds_count{job="kv", instance="b", service="kv"}', values: 0+100x20 }
      - {
          series: 'kv_call_errors_total{job="kv", instance="a", service="kv", call="put", code="unavailable"}',
          values: 0+50x20,
        }
      - {
          series: 'kv_call_errors_total{job="kv", instance="b", service="kv", call="put", code="unavailable"}',
          values: 0x10 50+50x9,
        }
      - { series: 'kv_serving{job="kv", instance="a"}', values: 0x20 }
      - { series: 'kv_serving{job="kv", instance="b"}', values: 1x20 }
      - { series: 'kv_serving{job="kv", instance="c"}', values: 1x20 }
    alert_rule_test:
      - { alertname: KvRequestsFailing, eval_time: 10m, exp_alerts: [] }
      - alertname: KvRequestsFailing
        eval_time: 20m
        exp_alerts:
          - exp_labels: { job: kv, severity: critical }
            exp_annotations:
              summary: 25% of the requests fail. Run kv doctor.

  - name: the last node that runs is cut off, and refuses
    interval: 1m
    input_series:
      - { series: 'kv_call_duration_seconds_count{job="kv", instance="a", service="kv"}', values: 0+100x20 }
      - {
          series: 'kv_call_errors_total{job="kv", instance="a", service="kv", call="get", code="unavailable"}',
          values: 0+50x20,
        }
      - { series: 'kv_sick{job="kv", instance="a"}', values: 1x20 }
      - { series: 'kv_serving{job="kv", instance="a"}', values: 1x20 }
    alert_rule_test:
      - alertname: KvRequestsFailing
        eval_time: 20m
        exp_alerts:
          - exp_labels: { job: kv, severity: critical }
            exp_annotations:
              summary: 50% of the requests fail. Run kv doctor.

  - name: one disk hangs, one is slow on average, and one was slow for a minute
    interval: 1m
    input_series:
      - { series: 'kv_disk_slow{job="kv", instance="a"}', values: 1x20 }
      - { series: 'kv_disk_sync_duration_seconds_sum{job="kv", instance="b"}', values: 0+30x20 }
      - { series: 'kv_disk_sync_duration_seconds_count{job="kv", instance="b"}', values: 0+200x20 }
      - { series: 'kv_disk_slow{job="kv", instance="c"}', values: 0x7 1 0x11 }
      - { series: 'kv_disk_sync_duration_seconds_sum{job="kv", instance="c"}', values: 0+2x20 }
      - { series: 'kv_disk_sync_duration_seconds_count{job="kv", instance="c"}', values: 0+200x20 }
    alert_rule_test:
      - alertname: KvDiskSlow
        eval_time: 10m
        exp_alerts:
          - exp_labels: { job: kv, instance: a, severity: warning }
            exp_annotations:
              summary: The disk of a is slow or hangs. Check whether its volume is throttled, and run kv doctor.
          - exp_labels: { job: kv, instance: b, severity: warning }
            exp_annotations:
              summary: The disk of b is slow or hangs. Check whether its volume is throttled, and run kv doctor.

  - name: a tenth of the requests to one node are slow
    interval: 1m
    input_series:
      - {
          series: 'kv_call_duration_seconds_bucket{job="kv", instance="a", service="kv", le="0.5"}',
          values: 0+90x15,
        }
      - {
          series: 'kv_call_duration_seconds_bucket{job="kv", instance="a", service="kv", le="1"}',
          values: 0+100x15,
        }
      - {
          series: 'kv_call_duration_seconds_bucket{job="kv", instance="a", service="kv", le="+Inf"}',
          values: 0+100x15,
        }
      - {
          series: 'kv_call_duration_seconds_bucket{job="kv", instance="b", service="kv", le="0.5"}',
          values: 0+100x15,
        }
      - {
          series: 'kv_call_duration_seconds_bucket{job="kv", instance="b", service="kv", le="1"}',
          values: 0+100x15,
        }
      - {
          series: 'kv_call_duration_seconds_bucket{job="kv", instance="b", service="kv", le="+Inf"}',
          values: 0+100x15,
        }
    alert_rule_test:
      - alertname: KvRequestsSlow
        eval_time: 15m
        exp_alerts:
          - exp_labels: { job: kv, instance: a, severity: warning }
            exp_annotations:
              summary: Over 1 % of the requests to a take more than 500 ms. Check its disk and its CPU.

  - name: one clock stays wrong
    interval: 1m
    input_series:
      - { series: 'kv_clock_ok{job="kv", instance="a"}', values: 0x2 }
      - { series: 'kv_clock_ok{job="kv", instance="b"}', values: 1 1 0 }
    alert_rule_test:
      - alertname: KvClockWrong
        eval_time: 2m
        exp_alerts:
          - exp_labels: { job: kv, instance: a, severity: critical }
            exp_annotations:
              summary: a rejects writes, because too few nodes agree with its clock. Run kv doctor.

  - name: memory fills up to just below the limit
    interval: 1m
    input_series:
      - { series: 'kv_memory_bytes{job="kv", instance="a"}', values: 900x10 999x1 }
      - { series: 'kv_memory_limit_bytes{job="kv", instance="a"}', values: 1000x12 }
      - { series: 'kv_memory_bytes{job="kv", instance="b"}', values: 800x12 }
      - { series: 'kv_memory_limit_bytes{job="kv", instance="b"}', values: 1000x12 }
    alert_rule_test:
      - alertname: KvMemoryHigh
        eval_time: 10m
        exp_alerts:
          - exp_labels: { job: kv, instance: a, severity: warning }
            exp_annotations:
              summary: a uses 90% of its memory limit. Add a node, or raise the limit.
      - { alertname: KvMemoryFull, eval_time: 10m, exp_alerts: [] }
      - alertname: KvMemoryFull
        eval_time: 12m
        exp_alerts:
          - exp_labels: { job: kv, instance: a, severity: critical }
            exp_annotations:
              summary: a is at its memory limit, where it rejects puts. Delete keys, add a node, or raise the limit.

  - name: one quota is nearly full on two nodes, and another has room
    interval: 1m
    input_series:
      - { series: 'kv_quota_used_bytes{job="kv", instance="a", prefix="reports:"}', values: 900x10 }
      - { series: 'kv_quota_limit_bytes{job="kv", instance="a", prefix="reports:"}', values: 1000x10 }
      - { series: 'kv_quota_used_bytes{job="kv", instance="b", prefix="reports:"}', values: 950x10 }
      - { series: 'kv_quota_limit_bytes{job="kv", instance="b", prefix="reports:"}', values: 1000x10 }
      - { series: 'kv_quota_used_bytes{job="kv", instance="a", prefix="shop:"}', values: 800x10 }
      - { series: 'kv_quota_limit_bytes{job="kv", instance="a", prefix="shop:"}', values: 1000x10 }
    alert_rule_test:
      - { alertname: KvQuotaHigh, eval_time: 9m, exp_alerts: [] }
      - alertname: KvQuotaHigh
        eval_time: 10m
        exp_alerts:
          - exp_labels: { job: kv, prefix: 'reports:', severity: warning }
            exp_annotations:
              summary: 'The keys under reports: use 95% of their quota, at which their puts are rejected. Run kv usage.'

  - name: one cache is full, and other keys leave another no room
    interval: 1m
    input_series:
      - { series: 'kv_memory_bytes{job="kv", instance="a"}', values: 900x10 }
      - { series: 'kv_memory_limit_bytes{job="kv", instance="a"}', values: 1000x10 }
      - { series: 'kv_eviction_exhausted{job="kv", instance="a"}', values: 0x10 }
      - { series: 'kv_memory_bytes{job="kv", instance="b"}', values: 900x10 }
      - { series: 'kv_memory_limit_bytes{job="kv", instance="b"}', values: 1000x10 }
      - { series: 'kv_eviction_exhausted{job="kv", instance="b"}', values: 1x10 }
    alert_rule_test:
      - alertname: KvMemoryHigh
        eval_time: 10m
        exp_alerts:
          - exp_labels: { job: kv, instance: b, severity: warning }
            exp_annotations:
              summary: b uses 90% of its memory limit. Add a node, or raise the limit.
      - alertname: KvCacheWithoutRoom
        eval_time: 10m
        exp_alerts:
          - exp_labels: { job: kv, instance: b, severity: warning }
            exp_annotations:
              summary: Keys that may not be evicted leave the cache of b no room. Run kv doctor.

  - name: a disk is full
    interval: 1m
    input_series:
      - { series: 'kv_disk_full{job="kv", instance="a"}', values: 1x1 }
      - { series: 'kv_disk_full{job="kv", instance="b"}', values: 0x1 }
    alert_rule_test:
      - alertname: KvDiskFull
        eval_time: 1m
        exp_alerts:
          - exp_labels: { job: kv, instance: a, severity: critical }
            exp_annotations:
              summary: a rejects puts, because its disk is full. Enlarge the disk, or delete unrelated files on it.

  - name: a node refuses repairs for a while
    interval: 1m
    input_series:
      - { series: 'kv_repair_refused_records_total{job="kv", instance="a"}', values: 0 0 7x20 }
    alert_rule_test:
      - alertname: KvRepairsRefused
        eval_time: 2m
        exp_alerts:
          - exp_labels: { job: kv, instance: a, severity: critical }
            exp_annotations:
              summary: a has no room for records that it missed. Raise its memory limit, or enlarge its disk.
      - { alertname: KvRepairsRefused, eval_time: 20m, exp_alerts: [] }

  - name: one rebuild is stuck, another ends
    interval: 1m
    input_series:
      - { series: 'kv_rebuilding_partitions{job="kv", instance="a"}', values: 12x60 }
      - { series: 'kv_rebuilding_partitions{job="kv", instance="b"}', values: 12x30 0x30 }
    alert_rule_test:
      - { alertname: KvRebuildUnfinished, eval_time: 30m, exp_alerts: [] }
      - alertname: KvRebuildUnfinished
        eval_time: 1h
        exp_alerts:
          - exp_labels: { job: kv, instance: a, severity: warning }
            exp_annotations:
              summary: a has been rebuilding for an hour, and 12 partitions still lack its copy. Run kv doctor.

  - name: a node refuses partitions until a recovery
    interval: 1m
    input_series:
      - { series: 'kv_refused_partitions{job="kv", instance="a"}', values: 0 2 0 }
    alert_rule_test:
      - alertname: KvPartitionsRefused
        eval_time: 1m
        exp_alerts:
          - exp_labels: { job: kv, instance: a, severity: critical }
            exp_annotations:
              summary: a refuses 2 partitions, because their copies were damaged or lost. Run kv doctor.
      - { alertname: KvPartitionsRefused, eval_time: 2m, exp_alerts: [] }

  - name: two nodes wait for the same member to purge
    interval: 1m
    input_series:
      - { series: 'kv_purge_blocked_seconds{job="kv", instance="a", member="c"}', values: 3500+60x2 }
      - { series: 'kv_purge_blocked_seconds{job="kv", instance="b", member="c"}', values: 3500+60x2 }
    alert_rule_test:
      - { alertname: KvPurgeBlocked, eval_time: 1m, exp_alerts: [] }
      - alertname: KvPurgeBlocked
        eval_time: 2m
        exp_alerts:
          - exp_labels: { job: kv, member: c, severity: warning }
            exp_annotations:
              summary: Purging has waited for c for over an hour. kv status says why.

  - name: one node has many watches
    interval: 1m
    input_series:
      - { series: 'kv_watches{job="kv", instance="a"}', values: 7500x10 }
      - { series: 'kv_watches{job="kv", instance="b"}', values: 6000x10 }
    alert_rule_test:
      - alertname: KvWatchesHigh
        eval_time: 10m
        exp_alerts:
          - exp_labels: { job: kv, instance: a, severity: warning }
            exp_annotations:
              summary: a serves 7500 watches, close to its limit. Add a node, or watch prefixes instead of keys.

  - name: one certificate has 13 days left, another 15
    interval: 1m
    input_series:
      - { series: 'kv_certificate_expiry_time_seconds{job="kv", instance="a"}', values: 1123200x1 }
      - { series: 'kv_certificate_expiry_time_seconds{job="kv", instance="b"}', values: 1296000x1 }
    alert_rule_test:
      - alertname: KvCertificateExpiring
        eval_time: 1m
        exp_alerts:
          - exp_labels: { job: kv, instance: a, severity: warning }
            exp_annotations:
              summary: The certificate of a has less than 14 days left. Replace the file; no restart is needed.

  - name: one users file stays broken, another is mended
    interval: 1m
    input_series:
      - { series: 'kv_stale_files{job="kv", instance="a"}', values: 1x5 }
      - { series: 'kv_stale_files{job="kv", instance="b"}', values: 1 1 0x3 }
    alert_rule_test:
      - alertname: KvSecurityFileUnusable
        eval_time: 5m
        exp_alerts:
          - exp_labels: { job: kv, instance: a, severity: warning }
            exp_annotations:
              summary: a cannot use a changed certificate, secret or users file, and keeps the old content. Read its log.

  - name: one gateway loses its link, refuses commands and has an old certificate; another has a blip and wrong passwords
    interval: 1m
    input_series:
      - { series: 'kv_redis_link_up{job="kv-redis", instance="a"}', values: 1 0x8 }
      - { series: 'kv_redis_link_up{job="kv-redis", instance="b"}', values: 1 1 0 1x6 }
      - { series: 'kv_redis_commands_total{job="kv-redis", instance="a"}', values: 0+600x9 }
      - { series: 'kv_redis_commands_total{job="kv-redis", instance="b"}', values: 0+600x9 }
      - { series: 'kv_redis_errors_total{job="kv-redis", instance="a", error="OOM"}', values: 0+60x9 }
      - { series: 'kv_redis_errors_total{job="kv-redis", instance="b", error="WRONGPASS"}', values: 0+60x9 }
      - {
          series: 'kv_redis_certificate_expiry_time_seconds{job="kv-redis", instance="a"}',
          values: 1123200x1,
        }
      - {
          series: 'kv_redis_certificate_expiry_time_seconds{job="kv-redis", instance="b"}',
          values: 1296000x1,
        }
    alert_rule_test:
      - alertname: KvGatewayLinkLost
        eval_time: 2m
        exp_alerts:
          - exp_labels: { job: kv-redis, instance: a, severity: critical }
            exp_annotations:
              summary: The gateway a reaches too few nodes. Check its network and its certificates, and run kv doctor.
      - alertname: KvGatewayRefusing
        eval_time: 8m
        exp_alerts:
          - exp_labels: { job: kv-redis, instance: a, error: OOM, severity: warning }
            exp_annotations:
              summary: The gateway a answers 10% of its commands with OOM. The reply names the cause.
      - alertname: KvGatewayCertificateExpiring
        eval_time: 1m
        exp_alerts:
          - exp_labels: { job: kv-redis, instance: a, severity: warning }
            exp_annotations:
              summary: The certificate of the gateway a has less than 14 days left. Replace the file; no restart is needed.

  - name: the follower and its target disappear after 20 minutes
    interval: 1m
    input_series:
      - { series: 'kv_backup_restorable_time_seconds{job="kv-backup", instance="a"}', values: 0+60x20 stale }
    alert_rule_test:
      - alertname: KvBackupBehind
        eval_time: 24m
      - alertname: KvBackupBehind
        eval_time: 2h
        exp_alerts:
          - exp_labels: { job: kv-backup, severity: critical }
            exp_annotations:
              summary: No backup has the writes of the last minutes. Check that kv backup --follow runs, and read its log.

  - name: the follower stores no whole state after 20 minutes
    interval: 1m
    input_series:
      - { series: 'kv_backup_restorable_time_seconds{job="kv-backup", instance="a"}', values: 0+60x40 }
      - { series: 'kv_backup_whole_time_seconds{job="kv-backup", instance="a"}', values: 0+60x20 1200x19 }
      - { series: 'kv_backup_may_pause{job="kv-backup", instance="a"}', values: 1x40 }
    alert_rule_test:
      - alertname: KvBackupNotWhole
        eval_time: 25m
      - alertname: KvBackupNotWhole
        eval_time: 35m
        exp_alerts:
          - exp_labels: { job: kv-backup, severity: warning }
            exp_annotations:
              summary: The backup has no recent state with whole transactions. Run kv doctor, and check the versions and the memory of the nodes.

  - name: a follower with --no-pause stores no whole state
    interval: 1m
    input_series:
      - { series: 'kv_backup_restorable_time_seconds{job="kv-backup", instance="a"}', values: 0+60x40 }
      - { series: 'kv_backup_whole_time_seconds{job="kv-backup", instance="a"}', values: 0x40 }
      - { series: 'kv_backup_may_pause{job="kv-backup", instance="a"}', values: 0x40 }
    alert_rule_test:
      - alertname: KvBackupNotWhole
        eval_time: 35m

  - name: the follower never starts
    interval: 1m
    input_series:
      - { series: 'up{job="kv-backup", instance="a"}', values: 0x10 }
    alert_rule_test:
      - alertname: KvBackupBehind
        eval_time: 6m
        exp_alerts:
          - exp_labels: { job: kv-backup, severity: critical }
            exp_annotations:
              summary: No backup has the writes of the last minutes. Check that kv backup --follow runs, and read its log.
