# Prometheus alerting rules. They use the job names from prometheus.yml in this directory.
# Severity "page": users are affected, or will be if one more machine fails.
# Severity "ticket": fix it within a few days.
groups:
  - name: parley
    rules:
      - alert: ParleyNodeDown
        expr: up{job="parley-logd"} == 0
        for: 2m
        labels: { severity: page }
        annotations:
          summary: logd on {{ $labels.instance }} is not responding
          description: The other nodes keep serving. A cluster of three tolerates one failed node, and a cluster of five tolerates two.
      - alert: ParleyFrontEndDown
        expr: up{job="parley-chatd"} == 0
        for: 2m
        labels: { severity: page }
        annotations:
          summary: chatd on {{ $labels.instance }} is not responding
          description: Its users have moved to the other front-ends.
      - alert: ParleyNoLeader
        expr: sum by (part) (parley_logd_part_leads) == 0
        for: 30s
        labels: { severity: page }
        annotations:
          summary: Partition {{ $labels.part }} has no leader
          description: Its chats cannot be read or written. Run `parley status` to see which nodes are down.
      # A partition has no metrics while its whole node group is down.
      - alert: ParleyNoLeader
        expr: max(parley_logd_partitions) - (count(count by (part) (parley_logd_part_leads)) or vector(0)) > 0
        for: 30s
        labels: { severity: page, part: several }
        annotations:
          summary: "{{ $value }} partitions have no running replica"
          description: Their chats cannot be read or written. Run `parley status` to see which nodes are down.
      - alert: ParleyUnreachable
        expr: chatd_log_store_reachable == 0
        for: 30s
        labels: { severity: page }
        annotations:
          summary: chatd on {{ $labels.instance }} cannot reach all partitions of the log store
      - alert: ParleyReplicaStopped
        expr: parley_logd_part_stopped == 1
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} stopped its replica of partition {{ $labels.part }}"
          description: Check its log for the cause, then rebuild the node with `parley cluster replace` if the other replicas are healthy.
      - alert: ParleyPossibleLoss
        expr: parley_logd_possible_loss == 1
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} may have overwritten acknowledged messages"
          description: A node voted after it was restored from a snapshot. See "Possible loss" in admin/docs/troubleshooting.md (in /usr/share/doc/parley).
      - alert: ParleyCopyWaits
        expr: parley_logd_copy_waits == 1
        for: 2m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} is running on a copied data directory and waiting for a node that is down"
          description: It does not vote while it waits. Run `parley status` for advice.
      - alert: ParleySubscriptionsRefused
        expr: rate(parley_logd_tails_refused_total[5m]) + rate(parley_logd_sessions_refused_total[5m]) > 0
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} has reached its limit on online users"
          description: Logins fail, and some users get no new messages. Raise its `memory` setting, or add nodes.
      - alert: ParleyDamage
        expr: parley_logd_part_damaged_runs > 0
        for: 1h
        labels: { severity: ticket }
        annotations:
          summary: Damaged files on {{ $labels.instance }} have not been repaired
          description: The disk may be failing. Run `parley status` for advice.
      - alert: ParleyDiskFull
        expr: parley_logd_disk_tight == 1
        labels: { severity: page }
        annotations:
          summary: The disk of {{ $labels.instance }} is full or nearly full
      - alert: ParleyDiskFilling
        expr: predict_linear(parley_logd_disk_free_bytes[1d], 7 * 86400) < 0
        for: 6h
        labels: { severity: ticket }
        annotations:
          summary: The disk of {{ $labels.instance }} will be full within a week
      - alert: ParleyDiskSlow
        expr: histogram_quantile(0.99, rate(parley_logd_wal_sync_seconds_bucket[5m])) > 0.2
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: The disk of {{ $labels.instance }} takes {{ $value | humanizeDuration }} per write (p99)
      - alert: ParleySlow
        expr: histogram_quantile(0.99, sum by (le) (rate(chatd_request_seconds_bucket[5m]))) > 1
        for: 10m
        labels: { severity: page }
        annotations:
          summary: 1% of requests take longer than {{ $value | humanizeDuration }}
      - alert: ParleyErrors
        expr: sum(rate(chatd_errors_total{code=~"5.."}[5m])) > 0.01 * sum(rate(chatd_frames_total[5m]))
        for: 5m
        labels: { severity: page }
        annotations:
          summary: More than 1% of requests are failing
      # Catches what no server sees as an error: DNS, a load balancer, a broken client release.
      # A drop that also happened a week ago, such as the end of the working day, is not reported.
      - alert: ParleyMessagesDrop
        expr: >
          sum(rate(chatd_sends_total[10m])) < 0.2 * (sum(rate(chatd_sends_total[1h] offset 10m)) > 0.1)
          unless sum(rate(chatd_sends_total[10m])) >= 0.2 * sum(rate(chatd_sends_total[10m] offset 1w))
        for: 5m
        labels: { severity: page }
        annotations:
          summary: The message rate dropped below 20% of the previous hour's
          description: Check that the site is reachable from outside, then run `parley status`.
      - alert: ParleyConnectionsFail
        expr: >
          rate(chatd_connection_failures_total[5m]) > 0.1
          and rate(chatd_connection_failures_total[5m]) > 0.25 * rate(chatd_accepted_total[5m])
        for: 10m
        labels: { severity: page }
        annotations:
          summary: More than a quarter of the connections to {{ $labels.instance }} fail
          description: Check its TLS certificate, its `origin` setting and its limit on open files.
      - alert: ParleyClientPortBlocked
        expr: parley_logd_clients_relayed > 0
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: Some front-ends reach {{ $labels.instance }} only through another node
          description: Open its client port in the firewall. `parley status` shows one of the affected front-ends.
      - alert: ParleyLeadersFailedOver
        expr: sum(parley_logd_leads_failed_over) > 0
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $value }} partitions are led from outside the preferred zone"
          description: Requests from that zone take longer. `parley status` shows what is wrong with its nodes.
      - alert: ParleyGuessing
        expr: sum(rate(chatd_logins_refused_total{t=~"AUTH|RATE"}[5m])) > 1
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $value | humanize }} logins per second are being rejected"
          description: Someone may be guessing passwords, or a program may be using an outdated token.
      - alert: ParleySearchBehind
        expr: chatd_index_whole == 0
        for: 1h
        labels: { severity: ticket }
        annotations:
          summary: Searches on {{ $labels.instance }} return incomplete results
          description: Its search index is being rebuilt or cannot be written. Check its log.
      - alert: ParleyBucketFails
        expr: increase(chatd_s3_failures_total[5m]) > 0
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} cannot use the S3 store"
          description: Files cannot be sent. Search its log for `S3 request failed`.
      - alert: ParleyErasureLate
        expr: parley_logd_part_erased_ms > 86400000
        labels: { severity: ticket }
        annotations:
          summary: Deleted messages are still on the disk of {{ $labels.instance }} after a day
          description: Compaction needs free disk space to remove them.
      - alert: ParleyColdBucketDown
        expr: parley_logd_cold_failing_seconds > 0
        for: 5m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} cannot use the bucket that holds cold history"
          description: Users cannot load old messages. Sending still works. `parley status` shows the bucket's error.
      - alert: ParleyColdObjectLost
        expr: parley_logd_cold_lost > 0
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} found a missing or damaged object in the cold history bucket"
          description: Run `parley cold verify` to list the objects, and restore them before their earlier versions expire.
      - alert: ParleyColdErasureLate
        expr: parley_logd_cold_overdue_seconds > 10 * 3600
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} is overdue in erasing deleted messages from cold history"
          description: It must rewrite their objects in the bucket. `parley status` shows what prevents that.
      - alert: ParleyCertificateEnds
        expr: >
          min by (instance) (
            {__name__=~"parley_logd_certificate_seconds|chatd_(tls|cluster)_certificate_seconds"}
          ) < 14 * 86400
        labels: { severity: ticket }
        annotations:
          summary: A certificate on {{ $labels.instance }} expires in {{ $value | humanizeDuration }}
      - alert: ParleyKeyChangeStuck
        expr: >
          min_over_time(parley_logd_data_key_stale_bytes[6h]) >= (parley_logd_data_key_stale_bytes offset 6h > 0)
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} is not rewriting its data with the current key"
          description: Check `parley status` and the free disk space.
      - alert: ParleyBackupOld
        expr: time() - max(parley_logd_backup_verified_timestamp_seconds) > 36 * 3600
        for: 1h
        labels: { severity: ticket }
        annotations:
          summary: No backup from the last 36 hours has been verified
          description: See `journalctl -u 'parley-backup*'`, or "Schedule backups" in admin/docs/backup-and-recovery.md (in /usr/share/doc/parley).
      # These follow the health conditions that the front-ends check every minute.
      - alert: ParleySettings
        expr: max by (name) (chatd_health_condition{alert="ParleySettings"}) == 1
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: A node has an invalid setting, or one that differs from the other nodes
          description: Run `parley status` for details and advice.
      - alert: ParleyCheckFailed
        expr: max by (name) (chatd_health_condition{alert="ParleyCheckFailed"}) == 1
        for: 5m
        labels: { severity: page }
        annotations:
          summary: A check found a damaged backup, lost cold history or a rollback
          description: Run `parley status` for details and advice.
      - alert: ParleyBackupFails
        expr: max by (name) (chatd_health_condition{alert="ParleyBackupFails"}) == 1
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: A backup job has failed
          description: Run `parley status` for details and advice.
      - alert: ParleyLdapSyncFails
        expr: max by (name) (chatd_health_condition{alert="ParleyLdapSyncFails"}) == 1
        for: 5m
        labels: { severity: page }
        annotations:
          summary: The LDAP sync fails, which locks its users out after a day
          description: Run `parley status` for details and advice.
      - alert: ParleyOidcSyncFails
        expr: max by (name) (chatd_health_condition{alert="ParleyOidcSyncFails"}) == 1
        for: 5m
        labels: { severity: page }
        annotations:
          summary: The identity provider does not confirm its users, which locks them out after a day
          description: Run `parley status` for details and advice.
      - alert: ParleySearchFails
        expr: max by (name) (chatd_health_condition{alert="ParleySearchFails"}) == 1
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: A search index is failing or is not being updated
          description: Run `parley status` for details and advice.
      - alert: ParleyDiskLow
        expr: max by (name) (chatd_health_condition{alert="ParleyDiskLow"}) == 1
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: A node is low on disk space and rejects file uploads
          description: Run `parley status` for details and advice.
      - alert: ParleyClock
        expr: max by (name) (chatd_health_condition{alert="ParleyClock"}) == 1
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: A clock is wrong, or was wrong earlier
          description: Run `parley status` for details and advice.
      - alert: ParleyNamespaceFull
        expr: max by (name) (chatd_health_condition{alert="ParleyNamespaceFull"}) == 1
        for: 5m
        labels: { severity: page }
        annotations:
          summary: A namespace has reached its quota and refuses appends
          description: Run `parley status` for details and advice.
      - alert: ParleyNamespaceFilling
        expr: max by (name) (chatd_health_condition{alert="ParleyNamespaceFilling"}) == 1
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: A namespace has used 90% of its quota
          description: Run `parley status` for details and advice.
      - alert: ParleyConsumerLag
        expr: max by (name) (chatd_health_condition{alert="ParleyConsumerLag"}) == 1
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: A consumer of application streams is behind
          description: Run `parley status` for details and advice.
      # The second part covers a node that runs, but has no data.
      - alert: ParleyUnhealthy
        expr: max by (name) (chatd_health_condition{alert="ParleyUnhealthy"}) == 1 or (max by (name) (chatd_health_condition{name="node_down"}) == 1 unless on () up{job="parley-logd"} == 0)
        for: 2m
        labels: { severity: page }
        annotations:
          summary: A fault stops messages, or will after one more failure
          description: Run `parley status` for details and advice.
      - alert: ParleyJobFails
        expr: max by (name) (chatd_health_condition{alert="ParleyJobFails"}) == 1
        for: 1m
        labels: { severity: ticket }
        annotations:
          summary: A periodic job has failed or stopped
          description: Run `parley status` for details and advice.
      - alert: ParleyNeedsAttention
        expr: max by (name) (chatd_health_condition{alert="ParleyNeedsAttention"}) == 1
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: A health condition needs attention
          description: Run `parley status` for details and advice.
