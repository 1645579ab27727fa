# Rule tests for promtool (run by alerts_test): each alert fires for its cause, but not too early
# and not for a healthy machine.
rule_files:
  - alerts.yml
evaluation_interval: 10m
tests:
  - interval: 1m
    input_series:
      - series: parley_logd_part_stopped{instance="a", part="3"}
        values: 0 1x10
    alert_rule_test:
      - eval_time: 0m
        alertname: ParleyReplicaStopped
      - eval_time: 10m
        alertname: ParleyReplicaStopped
        exp_alerts:
          - exp_labels: { severity: page, instance: a, part: "3" }
            exp_annotations:
              summary: a stopped its replica of partition 3
              description: Check its log for the cause, then rebuild the node with `parley cluster replace` if the other replicas are healthy.
  - interval: 1h
    input_series: # 100 GB, of which 1 GB goes each hour; and another disk, where nothing changes.
      - series: parley_logd_disk_free_bytes{instance="a"}
        values: 100000000000-1000000000x40
      - series: parley_logd_disk_free_bytes{instance="b"}
        values: 100000000000+0x40
    alert_rule_test:
      - eval_time: 40h
        alertname: ParleyDiskFilling
        exp_alerts:
          - exp_labels: { severity: ticket, instance: a }
            exp_annotations:
              summary: The disk of a will be full within a week
  - interval: 1m
    input_series: # 100 writes a minute, a tenth of them slower than 0.4 s.
      - series: parley_logd_wal_sync_seconds_bucket{instance="a", le="0.2048"}
        values: 0+90x30
      - series: parley_logd_wal_sync_seconds_bucket{instance="a", le="0.4096"}
        values: 0+90x30
      - series: parley_logd_wal_sync_seconds_bucket{instance="a", le="0.8192"}
        values: 0+100x30
      - series: parley_logd_wal_sync_seconds_bucket{instance="a", le="+Inf"}
        values: 0+100x30
    alert_rule_test:
      - eval_time: 30m
        alertname: ParleyDiskSlow
        exp_alerts:
          - exp_labels: { severity: ticket, instance: a }
            exp_annotations:
              summary: The disk of a takes 778.2ms per write (p99)
  - interval: 1m
    input_series:
      - series: chatd_tls_certificate_seconds{instance="a"}
        values: 1000000
      - series: chatd_cluster_certificate_seconds{instance="a"} # It was made on the same day.
        values: 1000600
      - series: parley_logd_certificate_seconds{instance="b"}
        values: 9000000
    alert_rule_test:
      - eval_time: 0m
        alertname: ParleyCertificateEnds
        exp_alerts:
          - exp_labels: { severity: ticket, instance: a }
            exp_annotations:
              summary: A certificate on a expires in 11d 13h 46m 40s
  - interval: 1m
    input_series: # 1 of 50 fails.
      - series: chatd_errors_total{instance="a", code="503", t="NOLEADER"}
        values: 0+2x20
      - series: chatd_errors_total{instance="a", code="404", t="NOCHAT"}
        values: 0+90x20
      - series: chatd_frames_total{instance="a"}
        values: 0+100x20
    alert_rule_test:
      - eval_time: 20m
        alertname: ParleyErrors
        exp_alerts:
          - exp_labels: { severity: page }
            exp_annotations:
              summary: More than 1% of requests are failing
  - interval: 1m
    input_series:
      - series: up{instance="a", job="parley-logd"}
        values: 0x20
      - series: up{instance="b", job="parley-logd"}
        values: 1x20
    alert_rule_test:
      - eval_time: 0m
        alertname: ParleyNodeDown
      - eval_time: 10m
        alertname: ParleyNodeDown
        exp_alerts:
          - exp_labels: { severity: page, instance: a, job: parley-logd }
            exp_annotations:
              summary: logd on a is not responding
              description: The other nodes keep serving. A cluster of three tolerates one failed node, and a cluster of five tolerates two.
  - interval: 1m
    input_series:
      - series: up{instance="a", job="parley-chatd"}
        values: 0x20
      - series: up{instance="b", job="parley-chatd"}
        values: 1x20
    alert_rule_test:
      - eval_time: 0m
        alertname: ParleyFrontEndDown
      - eval_time: 10m
        alertname: ParleyFrontEndDown
        exp_alerts:
          - exp_labels: { severity: page, instance: a, job: parley-chatd }
            exp_annotations:
              summary: chatd on a is not responding
              description: Its users have moved to the other front-ends.
  - interval: 1m
    input_series:
      - series: parley_logd_part_leads{instance="a", part="3"}
        values: 0x30
      - series: parley_logd_part_leads{instance="b", part="3"}
        values: 1x10 0x20
    alert_rule_test:
      - eval_time: 10m
        alertname: ParleyNoLeader
      - eval_time: 30m
        alertname: ParleyNoLeader
        exp_alerts:
          - exp_labels: { severity: page, part: "3" }
            exp_annotations:
              summary: Partition 3 has no leader
              description: Its chats cannot be read or written. Run `parley status` to see which nodes are down.
  - interval: 1m
    input_series:
      - series: parley_logd_partitions{instance="a"}
        values: 3x30
      - series: parley_logd_part_leads{instance="a", part="0"}
        values: 1x30
      - series: parley_logd_part_leads{instance="b", part="1"}
        values: 1x10 stale
      - series: parley_logd_part_leads{instance="b", part="2"}
        values: 1x10 stale
    alert_rule_test:
      - eval_time: 10m
        alertname: ParleyNoLeader
      - eval_time: 30m
        alertname: ParleyNoLeader
        exp_alerts:
          - exp_labels: { severity: page, part: several }
            exp_annotations:
              summary: 2 partitions have no running replica
              description: Their chats cannot be read or written. Run `parley status` to see which nodes are down.
  - interval: 1m
    input_series:
      - series: chatd_log_store_reachable{instance="a"}
        values: 0x20
      - series: chatd_log_store_reachable{instance="b"}
        values: 1x20
    alert_rule_test:
      - eval_time: 0m
        alertname: ParleyUnreachable
      - eval_time: 10m
        alertname: ParleyUnreachable
        exp_alerts:
          - exp_labels: { severity: page, instance: a }
            exp_annotations:
              summary: chatd on a cannot reach all partitions of the log store
  - interval: 1m
    input_series: # b gets its file from another node.
      - series: parley_logd_part_damaged_runs{instance="a"}
        values: 1x90
      - series: parley_logd_part_damaged_runs{instance="b"}
        values: 1x30 0x60
    alert_rule_test:
      - eval_time: 50m
        alertname: ParleyDamage
      - eval_time: 70m
        alertname: ParleyDamage
        exp_alerts:
          - exp_labels: { severity: ticket, instance: a }
            exp_annotations:
              summary: Damaged files on a have not been repaired
              description: The disk may be failing. Run `parley status` for advice.
  - interval: 1m
    input_series:
      - series: parley_logd_disk_tight{instance="a"}
        values: 0 1x10
      - series: parley_logd_disk_tight{instance="b"}
        values: 0x11
    alert_rule_test:
      - eval_time: 0m
        alertname: ParleyDiskFull
      - eval_time: 10m
        alertname: ParleyDiskFull
        exp_alerts:
          - exp_labels: { severity: page, instance: a }
            exp_annotations:
              summary: The disk of a is full or nearly full
  - interval: 1m
    input_series: # A tenth of the requests takes more than 1.6 s.
      - series: chatd_request_seconds_bucket{instance="a", le="0.8192"}
        values: 0+90x30
      - series: chatd_request_seconds_bucket{instance="a", le="1.6384"}
        values: 0+90x30
      - series: chatd_request_seconds_bucket{instance="a", le="3.2768"}
        values: 0+100x30
      - series: chatd_request_seconds_bucket{instance="a", le="+Inf"}
        values: 0+100x30
    alert_rule_test:
      - eval_time: 10m
        alertname: ParleySlow
      - eval_time: 30m
        alertname: ParleySlow
        exp_alerts:
          - exp_labels: { severity: page }
            exp_annotations:
              summary: 1% of requests take longer than 3.113s
  - interval: 1m
    input_series:
      - series: chatd_logins_refused_total{instance="a", code="401", t="AUTH"}
        values: 0+120x30
      - series: chatd_logins_refused_total{instance="a", code="503", t="NOLEADER"}
        values: 0+600x30
    alert_rule_test:
      - eval_time: 10m
        alertname: ParleyGuessing
      - eval_time: 30m
        alertname: ParleyGuessing
        exp_alerts:
          - exp_labels: { severity: ticket }
            exp_annotations:
              summary: 2 logins per second are being rejected
              description: Someone may be guessing passwords, or a program may be using an outdated token.
  - interval: 1m
    input_series: # 60 messages a minute, which stop after two hours.
      - series: chatd_sends_total{instance="a"}
        values: 0+60x120 7200x60
    alert_rule_test:
      - eval_time: 120m
        alertname: ParleyMessagesDrop
      - eval_time: 140m
        alertname: ParleyMessagesDrop
        exp_alerts:
          - exp_labels: { severity: page }
            exp_annotations:
              summary: The message rate dropped below 20% of the previous hour's
              description: Check that the site is reachable from outside, then run `parley status`.
  - interval: 5m
    input_series: # They stopped at the same time a week before.
      - series: chatd_sends_total{instance="a"}
        values: 0+300x24 7200x1991 7500+300x23 14400x12
    alert_rule_test:
      - eval_time: 170h20m
        alertname: ParleyMessagesDrop
  - interval: 1m
    input_series: # A small team pauses.
      - series: chatd_sends_total{instance="a"}
        values: 0+3x120 360x60
    alert_rule_test:
      - eval_time: 140m
        alertname: ParleyMessagesDrop
  - interval: 1m
    input_series: # b is busy, and meets a scanner; c is idle, and does too.
      - series: chatd_connection_failures_total{instance="a"}
        values: 0+60x30
      - series: chatd_accepted_total{instance="a"}
        values: 0+100x30
      - series: chatd_connection_failures_total{instance="b"}
        values: 0+60x30
      - series: chatd_accepted_total{instance="b"}
        values: 0+1000x30
      - series: chatd_connection_failures_total{instance="c"}
        values: 0+2x30
      - series: chatd_accepted_total{instance="c"}
        values: 0+2x30
    alert_rule_test:
      - eval_time: 30m
        alertname: ParleyConnectionsFail
        exp_alerts:
          - exp_labels: { severity: page, instance: a }
            exp_annotations:
              summary: More than a quarter of the connections to a fail
              description: Check its TLS certificate, its `origin` setting and its limit on open files.
  - interval: 1m
    input_series:
      - series: parley_logd_clients_relayed{instance="a"}
        values: 2x30
      - series: parley_logd_clients_relayed{instance="b"}
        values: 0x18 1 1 0x10
    alert_rule_test:
      - eval_time: 20m
        alertname: ParleyClientPortBlocked
        exp_alerts:
          - exp_labels: { severity: ticket, instance: a }
            exp_annotations:
              summary: Some front-ends reach a only through another node
              description: Open its client port in the firewall. `parley status` shows one of the affected front-ends.
  - interval: 1m
    input_series: # A restart first, then an outage.
      - series: parley_logd_leads_failed_over{instance="a"}
        values: 16x2 0x17 16x20
    alert_rule_test:
      - eval_time: 5m
        alertname: ParleyLeadersFailedOver
      - eval_time: 40m
        alertname: ParleyLeadersFailedOver
        exp_alerts:
          - exp_labels: { severity: ticket }
            exp_annotations:
              summary: 16 partitions are led from outside the preferred zone
              description: Requests from that zone take longer. `parley status` shows what is wrong with its nodes.
  - interval: 1m
    input_series:
      - series: chatd_index_whole{instance="a"}
        values: 0x90
      - series: chatd_index_whole{instance="b"}
        values: 0x30 1x60
    alert_rule_test:
      - eval_time: 50m
        alertname: ParleySearchBehind
      - eval_time: 70m
        alertname: ParleySearchBehind
        exp_alerts:
          - exp_labels: { severity: ticket, instance: a }
            exp_annotations:
              summary: Searches on a return incomplete results
              description: Its search index is being rebuilt or cannot be written. Check its log.
  - interval: 1m
    input_series: # b makes progress, and c has nothing to rewrite.
      - series: parley_logd_data_key_stale_bytes{instance="a"}
        values: 0x30 5000x400
      - series: parley_logd_data_key_stale_bytes{instance="b"}
        values: 5000-1x430
      - series: parley_logd_data_key_stale_bytes{instance="c"}
        values: 0x430
    alert_rule_test:
      - eval_time: 6h10m
        alertname: ParleyKeyChangeStuck
      - eval_time: 7h
        alertname: ParleyKeyChangeStuck
        exp_alerts:
          - exp_labels: { severity: ticket, instance: a }
            exp_annotations:
              summary: a is not rewriting its data with the current key
              description: Check `parley status` and the free disk space.
  - interval: 1m
    input_series: # b fails once.
      - series: chatd_s3_failures_total{instance="a"}
        values: 0+1x30
      - series: chatd_s3_failures_total{instance="b"}
        values: 0x8 1x22
    alert_rule_test:
      - eval_time: 10m
        alertname: ParleyBucketFails
      - eval_time: 20m
        alertname: ParleyBucketFails
        exp_alerts:
          - exp_labels: { severity: ticket, instance: a }
            exp_annotations:
              summary: a cannot use the S3 store
              description: Files cannot be sent. Search its log for `S3 request failed`.
  - interval: 1m
    input_series:
      - series: parley_logd_possible_loss{instance="a"}
        values: 0 1x20
      - series: parley_logd_copy_waits{instance="b"}
        values: 0 1x20
      - series: parley_logd_tails_refused_total{instance="c"}
        values: 0 0+50x20
      - series: parley_logd_sessions_refused_total{instance="c"}
        values: 0x21
    alert_rule_test:
      - eval_time: 0m
        alertname: ParleyPossibleLoss
      - eval_time: 10m
        alertname: ParleyPossibleLoss
        exp_alerts:
          - exp_labels: { severity: page, instance: a }
            exp_annotations:
              summary: a may have overwritten acknowledged messages
              description: A node voted after it was restored from a snapshot. See "Possible loss" in admin/docs/troubleshooting.md (in /usr/share/doc/parley).
      - eval_time: 10m
        alertname: ParleyCopyWaits
      - eval_time: 20m
        alertname: ParleyCopyWaits
        exp_alerts:
          - exp_labels: { severity: page, instance: b }
            exp_annotations:
              summary: b is running on a copied data directory and waiting for a node that is down
              description: It does not vote while it waits. Run `parley status` for advice.
      - eval_time: 10m
        alertname: ParleySubscriptionsRefused
      - eval_time: 20m
        alertname: ParleySubscriptionsRefused
        exp_alerts:
          - exp_labels: { severity: page, instance: c }
            exp_annotations:
              summary: c has reached its limit on online users
              description: Logins fail, and some users get no new messages. Raise its `memory` setting, or add nodes.
  - interval: 1m
    input_series:
      - series: parley_logd_part_erased_ms{instance="a"}
        values: 80000000 90000000x10
      - series: parley_logd_part_erased_ms{instance="b"}
        values: 43200000x11
    alert_rule_test:
      - eval_time: 0m
        alertname: ParleyErasureLate
      - eval_time: 10m
        alertname: ParleyErasureLate
        exp_alerts:
          - exp_labels: { severity: ticket, instance: a }
            exp_annotations:
              summary: Deleted messages are still on the disk of a after a day
              description: Compaction needs free disk space to remove them.
  - interval: 5m
    input_series: # The last verified backup is from hour 1. Node b has no replica of partition 0.
      - series: parley_logd_backup_verified_timestamp_seconds{instance="a"}
        values: 3600x480
      - series: parley_logd_backup_verified_timestamp_seconds{instance="b"}
        values: 0x480
    alert_rule_test:
      - eval_time: 37h30m
        alertname: ParleyBackupOld
      - eval_time: 39h
        alertname: ParleyBackupOld
        exp_alerts:
          - exp_labels: { severity: ticket }
            exp_annotations:
              summary: No backup from the last 36 hours has been verified
              description: See `journalctl -u 'parley-backup*'`, or "Schedule backups" in admin/docs/backup-and-recovery.md (in /usr/share/doc/parley).
  - interval: 10m
    input_series: # Node b recovers before the next evaluation.
      - series: parley_logd_cold_failing_seconds{instance="a"}
        values: 0+600x4
      - series: parley_logd_cold_failing_seconds{instance="b"}
        values: 0 60 0x2
      - series: parley_logd_cold_lost{instance="a"}
        values: 0 0 1x2
      - series: parley_logd_cold_lost{instance="b"}
        values: 0x4
      - series: parley_logd_cold_overdue_seconds{instance="a"}
        values: 35000+600x4
      - series: parley_logd_cold_overdue_seconds{instance="b"}
        values: 0 60 0x2
    alert_rule_test:
      - eval_time: 10m
        alertname: ParleyColdBucketDown
      - eval_time: 20m
        alertname: ParleyColdBucketDown
        exp_alerts:
          - exp_labels: { severity: page, instance: a }
            exp_annotations:
              summary: a cannot use the bucket that holds cold history
              description: Users cannot load old messages. Sending still works. `parley status` shows the bucket's error.
      - eval_time: 10m
        alertname: ParleyColdObjectLost
      - eval_time: 20m
        alertname: ParleyColdObjectLost
        exp_alerts:
          - exp_labels: { severity: page, instance: a }
            exp_annotations:
              summary: a found a missing or damaged object in the cold history bucket
              description: Run `parley cold verify` to list the objects, and restore them before their earlier versions expire.
      - eval_time: 10m
        alertname: ParleyColdErasureLate
      - eval_time: 30m
        alertname: ParleyColdErasureLate
        exp_alerts:
          - exp_labels: { severity: ticket, instance: a }
            exp_annotations:
              summary: a is overdue in erasing deleted messages from cold history
              description: It must rewrite their objects in the bucket. `parley status` shows what prevents that.
  - interval: 1m
    input_series: # Both front-ends see each condition from the tenth minute on.
      - series: chatd_health_condition{instance="a", name="encryption_differs", alert="ParleySettings"}
        values: 0x9 1x20
      - series: chatd_health_condition{instance="b", name="encryption_differs", alert="ParleySettings"}
        values: 0x9 1x20
      - series: chatd_health_condition{instance="a", name="backup_damaged", alert="ParleyCheckFailed"}
        values: 0x9 1x20
      - series: chatd_health_condition{instance="b", name="backup_damaged", alert="ParleyCheckFailed"}
        values: 0x9 1x20
      - series: chatd_health_condition{instance="a", name="backup_failed", alert="ParleyBackupFails"}
        values: 0x9 1x20
      - series: chatd_health_condition{instance="b", name="backup_failed", alert="ParleyBackupFails"}
        values: 0x9 1x20
      - series: chatd_health_condition{instance="a", name="search_failing", alert="ParleySearchFails"}
        values: 0x9 1x20
      - series: chatd_health_condition{instance="a", name="namespace_full", alert="ParleyNamespaceFull"}
        values: 0x9 1x20
      - series: chatd_health_condition{instance="a", name="namespace_filling", alert="ParleyNamespaceFilling"}
        values: 0x9 1x20
      - series: chatd_health_condition{instance="a", name="consumer_lag", alert="ParleyConsumerLag"}
        values: 0x9 1x20
      - series: chatd_health_condition{instance="a", name="ldap_sync_failed", alert="ParleyLdapSyncFails"}
        values: 0x9 1x20
      - series: chatd_health_condition{instance="a", name="oidc_sync_failed", alert="ParleyOidcSyncFails"}
        values: 0x9 1x20
      - series: chatd_health_condition{instance="a", name="disk_low", alert="ParleyDiskLow"}
        values: 0x9 1x20
      - series: chatd_health_condition{instance="b", name="disk_low", alert="ParleyDiskLow"}
        values: 0x9 1x20
      - series: chatd_health_condition{instance="a", name="sends_failing", alert="ParleyUnhealthy"}
        values: 0x9 1x20
      - series: chatd_health_condition{instance="a", name="job_overdue", alert="ParleyJobFails"}
        values: 0x9 1x20
      - series: chatd_health_condition{instance="a", name="bot_suspended", alert="ParleyNeedsAttention"}
        values: 0x9 1x20
      - series: chatd_health_condition{instance="a", name="clocks_differ", alert="ParleyClock"}
        values: 0x9 1x20
      - series: chatd_health_condition{instance="b", name="clocks_differ", alert="ParleyClock"}
        values: 0x9 1x20
    alert_rule_test:
      - eval_time: 10m
        alertname: ParleySettings
      - eval_time: 20m
        alertname: ParleySettings
        exp_alerts:
          - exp_labels: { severity: ticket, name: encryption_differs }
            exp_annotations:
              summary: A node has an invalid setting, or one that differs from the other nodes
              description: Run `parley status` for details and advice.
      - eval_time: 10m
        alertname: ParleyCheckFailed
      - eval_time: 20m
        alertname: ParleyCheckFailed
        exp_alerts:
          - exp_labels: { severity: page, name: backup_damaged }
            exp_annotations:
              summary: A check found a damaged backup, lost cold history or a rollback
              description: Run `parley status` for details and advice.
      - eval_time: 10m
        alertname: ParleySearchFails
      - eval_time: 20m
        alertname: ParleySearchFails
        exp_alerts:
          - exp_labels: { severity: ticket, name: search_failing }
            exp_annotations:
              summary: A search index is failing or is not being updated
              description: Run `parley status` for details and advice.
      - eval_time: 10m
        alertname: ParleyNamespaceFull
      - eval_time: 20m
        alertname: ParleyNamespaceFull
        exp_alerts:
          - exp_labels: { severity: page, name: namespace_full }
            exp_annotations:
              summary: A namespace has reached its quota and refuses appends
              description: Run `parley status` for details and advice.
      - eval_time: 10m
        alertname: ParleyNamespaceFilling
      - eval_time: 20m
        alertname: ParleyNamespaceFilling
        exp_alerts:
          - exp_labels: { severity: ticket, name: namespace_filling }
            exp_annotations:
              summary: A namespace has used 90% of its quota
              description: Run `parley status` for details and advice.
      - eval_time: 10m
        alertname: ParleyConsumerLag
      - eval_time: 20m
        alertname: ParleyConsumerLag
        exp_alerts:
          - exp_labels: { severity: ticket, name: consumer_lag }
            exp_annotations:
              summary: A consumer of application streams is behind
              description: Run `parley status` for details and advice.
      - eval_time: 10m
        alertname: ParleyLdapSyncFails
      - eval_time: 20m
        alertname: ParleyLdapSyncFails
        exp_alerts:
          - exp_labels: { severity: page, name: ldap_sync_failed }
            exp_annotations:
              summary: The LDAP sync fails, which locks its users out after a day
              description: Run `parley status` for details and advice.
      - eval_time: 10m
        alertname: ParleyOidcSyncFails
      - eval_time: 20m
        alertname: ParleyOidcSyncFails
        exp_alerts:
          - exp_labels: { severity: page, name: oidc_sync_failed }
            exp_annotations:
              summary: The identity provider does not confirm its users, which locks them out after a day
              description: Run `parley status` for details and advice.
      - eval_time: 10m
        alertname: ParleyBackupFails
      - eval_time: 20m
        alertname: ParleyBackupFails
        exp_alerts:
          - exp_labels: { severity: ticket, name: backup_failed }
            exp_annotations:
              summary: A backup job has failed
              description: Run `parley status` for details and advice.
      - eval_time: 10m
        alertname: ParleyDiskLow
      - eval_time: 20m
        alertname: ParleyDiskLow
        exp_alerts:
          - exp_labels: { severity: ticket, name: disk_low }
            exp_annotations:
              summary: A node is low on disk space and rejects file uploads
              description: Run `parley status` for details and advice.
      - eval_time: 10m
        alertname: ParleyClock
      - eval_time: 20m
        alertname: ParleyClock
        exp_alerts:
          - exp_labels: { severity: ticket, name: clocks_differ }
            exp_annotations:
              summary: A clock is wrong, or was wrong earlier
              description: Run `parley status` for details and advice.
      - eval_time: 10m
        alertname: ParleyUnhealthy
      - eval_time: 20m
        alertname: ParleyUnhealthy
        exp_alerts:
          - exp_labels: { severity: page, name: sends_failing }
            exp_annotations:
              summary: A fault stops messages, or will after one more failure
              description: Run `parley status` for details and advice.
      - eval_time: 10m
        alertname: ParleyJobFails
      - eval_time: 20m
        alertname: ParleyJobFails
        exp_alerts:
          - exp_labels: { severity: ticket, name: job_overdue }
            exp_annotations:
              summary: A periodic job has failed or stopped
              description: Run `parley status` for details and advice.
      - eval_time: 10m
        alertname: ParleyNeedsAttention
      - eval_time: 20m
        alertname: ParleyNeedsAttention
        exp_alerts:
          - exp_labels: { severity: ticket, name: bot_suspended }
            exp_annotations:
              summary: A health condition needs attention
              description: Run `parley status` for details and advice.
