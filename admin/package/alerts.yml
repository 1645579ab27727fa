# Alerts for Prometheus. They expect the jobs of prometheus.yml, which lies beside this file.
# severity "page": people notice, or would if one more machine failed. "ticket": within days.
groups:
  - name: parley
    rules:
      - alert: ParleyNodeDown
        expr: up{job="parley-logd"} == 0
        for: 2m
        labels: { severity: page }
        annotations:
          summary: logd on {{ $labels.instance }} does not answer
          description: The others go on. Three machines bear one that is down, five bear two.
      - alert: ParleyFrontEndDown
        expr: up{job="parley-chatd"} == 0
        for: 2m
        labels: { severity: page }
        annotations:
          summary: chatd on {{ $labels.instance }} does not answer
          description: Its people went to the other front-ends.
      - alert: ParleyNoLeader
        expr: sum by (part) (parley_logd_part_leads) == 0
        for: 30s
        labels: { severity: page }
        annotations:
          summary: Partition {{ $labels.part }} has no leader
          description: Nobody reads or writes its chats. `parley status` tells which machines are missing.
      - alert: ParleyUnreachable
        expr: chatd_log_store_reachable == 0
        for: 30s
        labels: { severity: page }
        annotations:
          summary: chatd on {{ $labels.instance }} does not reach the whole log store
      - alert: ParleyReplicaStopped
        expr: parley_logd_part_stopped == 1
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} stopped its replica of partition {{ $labels.part }}"
          description: Its log tells why. `parley cluster replace` makes it anew.
      - alert: ParleyPossibleLoss
        expr: parley_logd_possible_loss == 1
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} may have overwritten acknowledged messages"
          description: A node voted after it was restored from a snapshot. See "Possible loss" in admin/DEPLOY.md.
      - alert: ParleyCopyWaits
        expr: parley_logd_copy_waits == 1
        for: 2m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} runs on a copied folder and waits for a node that is down"
          description: It does not vote meanwhile. `parley status` says what to do.
      - alert: ParleySubscriptionsRefused
        expr: rate(parley_logd_tails_refused_total[5m]) + rate(parley_logd_sessions_refused_total[5m]) > 0
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} has no room for more users online"
          description: Logins fail, and some users get no new messages. Raise its `memory`, or add nodes.
      - alert: ParleyDamage
        expr: parley_logd_part_damaged_runs > 0
        for: 1h
        labels: { severity: ticket }
        annotations:
          summary: Damaged files on {{ $labels.instance }} are not replaced
          description: Another replica has what they held. The disk may be failing.
      - alert: ParleyDiskFull
        expr: parley_logd_disk_tight == 1
        labels: { severity: page }
        annotations:
          summary: The disk of {{ $labels.instance }} is full, or about to be
      - alert: ParleyDiskFilling
        expr: predict_linear(parley_logd_disk_free_bytes[1d], 7 * 86400) < 0
        for: 6h
        labels: { severity: ticket }
        annotations:
          summary: The disk of {{ $labels.instance }} is full within a week
      - alert: ParleyDiskSlow
        expr: histogram_quantile(0.99, rate(parley_logd_wal_sync_seconds_bucket[5m])) > 0.2
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: The disk of {{ $labels.instance }} takes {{ $value | humanizeDuration }} for a write
      - alert: ParleySlow
        expr: histogram_quantile(0.99, sum by (le) (rate(chatd_request_seconds_bucket[5m]))) > 1
        for: 10m
        labels: { severity: page }
        annotations:
          summary: 1 request in 100 takes longer than {{ $value | humanizeDuration }}
      - alert: ParleyErrors
        expr: sum(rate(chatd_errors_total{code=~"5.."}[5m])) > 0.01 * sum(rate(chatd_frames_total[5m]))
        for: 5m
        labels: { severity: page }
        annotations:
          summary: More than 1 request in 100 fails
      # Catches what no server sees as an error: DNS, a load balancer, a broken client release.
      # A drop that also happened a week ago, such as the end of the working day, is not reported.
      - alert: ParleyMessagesDrop
        expr: >
          sum(rate(chatd_sends_total[10m])) < 0.2 * (sum(rate(chatd_sends_total[1h] offset 10m)) > 0.1)
          unless sum(rate(chatd_sends_total[10m])) >= 0.2 * sum(rate(chatd_sends_total[10m] offset 1w))
        for: 5m
        labels: { severity: page }
        annotations:
          summary: Messages fell to less than a fifth of the last hour's rate
          description: Check that the site opens from outside, then `parley status`.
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
          description: Open its client port in the firewall. `parley status` names one of them.
      - alert: ParleyGuessing
        expr: sum(rate(chatd_logins_refused_total{t=~"AUTH|RATE"}[5m])) > 1
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $value | humanize }} log-ins a second are refused"
          description: Somebody guesses passwords, or a program has an old token.
      - alert: ParleySearchBehind
        expr: chatd_index_whole == 0
        for: 1h
        labels: { severity: ticket }
        annotations:
          summary: Searches on {{ $labels.instance }} do not find everything
          description: Its index is made anew, or cannot be written; its log tells.
      - alert: ParleyBucketFails
        expr: increase(chatd_s3_failures_total[5m]) > 0
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} cannot use the S3 store"
          description: Files are not sent. Its log tells why, as `the S3 store fails`.
      - alert: ParleyErasureLate
        expr: parley_logd_part_erased_ms > 86400000
        labels: { severity: ticket }
        annotations:
          summary: Deleted messages are still in files of {{ $labels.instance }} after a day
          description: Merging them needs free disk space.
      - alert: ParleyCertificateEnds
        expr: >
          min by (instance) (
            {__name__=~"parley_logd_certificate_seconds|chatd_(tls|cluster)_certificate_seconds"}
          ) < 14 * 86400
        labels: { severity: ticket }
        annotations:
          summary: A certificate on {{ $labels.instance }} ends in {{ $value | humanizeDuration }}
      - alert: ParleyBackupOld
        expr: time() - max(parley_logd_backup_verified_timestamp_seconds) > 36 * 3600
        for: 1h
        labels: { severity: ticket }
        annotations:
          summary: No backup from the last 36 hours has been verified
          description: See `journalctl -u 'parley-backup*'`, or set up the timers as admin/BACKUP.md describes.
