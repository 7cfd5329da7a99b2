# `npm run gen` copies this file from deploy/prometheus.
# Alert rules for a cluster that Prometheus scrapes as the job "kv". docs/MONITORING.md lists them.
groups:
  - name: kv-availability
    rules:
      - alert: KvNotScraped
        expr: absent(up{job="kv"})
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Prometheus has no target in the job kv, so it notices no outage. Check its scrape configuration.

      - alert: KvNodeDown
        expr: up{job="kv"} == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} does not answer Prometheus. Read its log, and start it again.'

      - alert: KvAllNodesDown
        expr: max by (job) (up{job="kv"}) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: No node answers Prometheus. Read their logs, and start them again.

      - alert: KvNodeRestarting
        expr: resets(kv_uptime_seconds[30m]) >= 3
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has restarted {{ $value }} times in 30 minutes. Read its log and its exit code.'

      - alert: KvNodeNotServing
        expr: kv_serving == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} runs, but does not serve. Run kv doctor.'

      # This also finds a broken network between nodes that Prometheus still reaches.
      - alert: KvMemberUnreachable
        expr: count by (job, member) (kv_member_up == 0)
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} node(s) cannot reach {{ $labels.member }}. Run kv doctor.'

      # kv_serving stays 1 when a majority is lost, and an idle cluster has no failed requests.
      - alert: KvMajorityUnreachable
        expr: kv_unreachable_partitions > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} does not reach a majority of the replicas of some keys. Run kv doctor.'

      # A node cannot see whether a retry succeeds, so this leaves out the failures that clients get over:
      # - The other codes are retried, are mistakes of a caller, or have alerts of their own.
      # - A client whose direct call to a replica fails asks a coordinator instead.
      # - Clients turn away from a node that is unhealthy or does not serve, which helps while most nodes are healthy.
      # - An atomic operation that a rival write has overtaken goes on once a fence has settled its outcome.
      - alert: KvRequestsFailing
        expr: |
          sum by (job) (
            rate(kv_call_errors_total{service="kv", code=~"unavailable|timeout|corrupt|internal", call!~"replicaRead|replicaWrite|replicaTicket|ticket"}[2m])
              unless on (job, instance) (
                (max_over_time(kv_sick[2m]) == 1 or min_over_time(kv_serving[2m]) == 0)
                  unless on (job) avg by (job) (kv_sick == 1 or 1 - kv_serving or kv_sick) >= 0.5
              )
            or -rate(kv_fences_total{answer!="unknown"}[2m])
          ) / sum by (job) (rate(kv_call_duration_seconds_count{service="kv"}[2m])) > 0.05
        for: 3m
        labels: { severity: critical }
        annotations:
          summary: '{{ $value | humanizePercentage }} of the requests fail. Run kv doctor.'

      # Clients retry these refusals, and fail only if the overload outlasts their time limits.
      - alert: KvOverloaded
        expr: |
          sum by (job) (rate(kv_call_errors_total{service="kv", code="overloaded"}[2m]))
            / sum by (job) (rate(kv_call_duration_seconds_count{service="kv"}[2m])) > 0.05
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value | humanizePercentage }} of the requests are rejected for overload, and have to be retried. Run kv doctor.'

      - alert: KvRequestsSlow
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(kv_call_duration_seconds_bucket{service="kv"}[5m]))) > 0.5
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: Over 1 % of the requests to {{ $labels.instance }} take more than 500 ms. Check its disk and its CPU.

      - alert: KvClockWrong
        expr: kv_clock_ok == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} rejects writes, because too few nodes agree with its clock. Run kv doctor.'

  - name: kv-capacity
    rules:
      # A cache that has keys left to evict is meant to be full.
      - alert: KvMemoryHigh
        expr: kv_memory_bytes / kv_memory_limit_bytes > 0.85 unless kv_eviction_exhausted == 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its memory limit. Add a node, or raise the limit.'

      # A full node dips below its limit whenever records expire or are deleted.
      - alert: KvMemoryFull
        expr: kv_memory_bytes / kv_memory_limit_bytes > 0.99
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} is at its memory limit, where it rejects puts. Delete keys, add a node, or raise the limit.'

      - alert: KvQuotaHigh
        expr: max by (job, prefix) (kv_quota_used_bytes / kv_quota_limit_bytes) > 0.85
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'The keys under {{ $labels.prefix }} use {{ $value | humanizePercentage }} of their quota, at which their puts are rejected. Run kv usage.'

      - alert: KvCacheWithoutRoom
        expr: kv_eviction_exhausted == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: Keys that may not be evicted leave the cache of {{ $labels.instance }} no room. Run kv doctor.

      - alert: KvDiskFull
        expr: kv_disk_full == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} rejects puts, because its disk is full. Enlarge the disk, or delete unrelated files on it.'

      # The histogram alone would miss a disk that hangs, because a sync counts only when it ends.
      - alert: KvDiskSlow
        expr: |
          avg_over_time(kv_disk_slow[2m]) > 0.5
            or rate(kv_disk_sync_duration_seconds_sum[2m]) / rate(kv_disk_sync_duration_seconds_count[2m]) > 0.1
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: 'The disk of {{ $labels.instance }} is slow or hangs. Check whether its volume is throttled, and run kv doctor.'

      - alert: KvRepairsRefused
        expr: increase(kv_repair_refused_records_total[10m]) > 0
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} has no room for records that it missed. Raise its memory limit, or enlarge its disk.'

      - alert: KvRebuildUnfinished
        expr: kv_rebuilding_partitions > 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has been rebuilding for an hour, and {{ $value }} partitions still lack its copy. Run kv doctor.'

      - alert: KvPartitionsRefused
        expr: kv_refused_partitions > 0
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} refuses {{ $value }} partitions, because their copies were damaged or lost. Run kv doctor.'

      - alert: KvPurgeBlocked
        expr: max by (job, member) (kv_purge_blocked_seconds) > 3600
        labels: { severity: warning }
        annotations:
          summary: Purging has waited for {{ $labels.member }} for over an hour. kv status says why.

      # A node serves 8,192 watches at most.
      - alert: KvWatchesHigh
        expr: kv_watches > 7000
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} serves {{ $value }} watches, close to its limit. Add a node, or watch prefixes instead of keys.'

  - name: kv-security
    rules:
      - alert: KvCertificateExpiring
        expr: kv_certificate_expiry_time_seconds - time() < 14 * 86400
        labels: { severity: warning }
        annotations:
          summary: The certificate of {{ $labels.instance }} has less than 14 days left. Replace the file; no restart is needed.

      - alert: KvSecurityFileUnusable
        expr: kv_stale_files > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} cannot use a changed certificate, secret or users file, and keeps the old content. Read its log.'

  # These rules are for Redis gateways with --http-port. Scrape them as another job, such as kv-redis.
  - name: kv-gateway
    rules:
      - alert: KvGatewayLinkLost
        expr: kv_redis_link_up == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The gateway {{ $labels.instance }} reaches too few nodes. Check its network and its certificates, and run kv doctor.

      - alert: KvGatewayRefusing
        expr: |
          sum by (job, instance, error) (rate(kv_redis_errors_total{error!~"NOAUTH|WRONGPASS|NOPERM"}[2m]))
            / on (job, instance) group_left rate(kv_redis_commands_total[2m]) > 0.01
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The gateway {{ $labels.instance }} answers {{ $value | humanizePercentage }} of its commands with {{ $labels.error }}. The reply names the cause.

      - alert: KvGatewayCertificateExpiring
        expr: kv_redis_certificate_expiry_time_seconds - time() < 14 * 86400
        labels: { severity: warning }
        annotations:
          summary: The certificate of the gateway {{ $labels.instance }} has less than 14 days left. Replace the file; no restart is needed.

  # These rules are for `kv backup --follow` with --http-port. Scrape it as the job kv-backup.
  - name: kv-backup
    rules:
      # The last time that was scraped still counts when the backup process is gone. One that has never started shows only as a target.
      - alert: KvBackupBehind
        expr: |
          time() - max by (job) (max_over_time(kv_backup_restorable_time_seconds[7d])) > 300
            or max by (job) (up{job="kv-backup"}) == 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: No backup has the writes of the last minutes. Check that kv backup --follow runs, and read its log.
      # With --no-pause, a busy cluster is expected to have no such state.
      - alert: KvBackupNotWhole
        expr: |
          max by (job) (kv_backup_restorable_time_seconds - kv_backup_whole_time_seconds) > 30
            and max by (job) (kv_backup_may_pause) == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The backup has no recent state with whole transactions. Run kv doctor, and check the versions and the memory of the nodes.
