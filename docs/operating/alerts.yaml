# Prometheus rules for Isochrone. docs/operating/metrics.md explains each alert and what to do, and how to set the labels `job` and `region` of
# targets.
groups:
  - name: isochrone-rows
    rules:
      - alert: IsochroneServerDown
        expr: up{job="isochrone"} == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.region }} does not answer"
      - alert: IsochroneNoLeader
        # Includes partitions of the last day, in case no node is left to report that they have no leader. Excludes those that
        # have merged, and removed regions.
        expr: >-
          max by (region, partition) (last_over_time(isochrone_leads[1d]))
          unless max by (region, partition) (isochrone_leads) > 0
          unless on (region, partition) last_over_time(isochrone_partition_merged[1d])
          unless on (region) label_replace(last_over_time(isochrone_region_removed[1d]), "region", "$1", "name", "(.*)")
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "partition {{ $labels.partition }} of {{ $labels.region }} has no leader and accepts no writes"
      - alert: IsochroneStandingStill
        expr: isochrone_standing_still_seconds > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }}: partition {{ $labels.partition }} has stopped applying log entries"
      - alert: IsochroneOverloaded
        expr: sum by (region) (rate(isochrone_requests_total{outcome="OVERLOADED"}[5m])) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.region }} refuses requests because its queues are full"
      - alert: IsochroneDefect
        expr: sum by (instance) (increase(isochrone_requests_total{outcome="defect"}[10m])) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} failed to answer a request because of an internal error"
      - alert: IsochroneCertificateExpires
        expr: isochrone_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels: { severity: warning }
        annotations:
          summary: "the certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
      - alert: IsochroneRevocationsOutdated
        expr: isochrone_crl_expiry_timestamp_seconds < time()
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "the revocation lists of {{ $labels.instance }} have expired or are unreadable"
      - alert: IsochroneWrappingKeyFails
        expr: isochrone_wrapping_keys_failing > 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} can't unwrap keys of its {{ $labels.of }}; keep it running"
      - alert: IsochroneAuditFails
        expr: increase(isochrone_audit_failures_total[10m]) > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} can't write its audit log, and refuses the calls that it would have to record"

  - name: isochrone-disks
    rules:
      - alert: IsochroneDiskFilling
        expr: max by (instance) (isochrone_disk_used_ratio) > 0.85
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "the disk of {{ $labels.instance }} is {{ $value | humanizePercentage }} full; at 92 % it refuses writes"
      - alert: IsochroneDiskFull
        expr: max by (instance) (isochrone_disk_used_ratio) > 0.92
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} refuses writes: its disk is {{ $value | humanizePercentage }} full"
      - alert: IsochroneHistoryShortened
        expr: increase(isochrone_history_evicted_bytes_total[15m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} lacks the disk space for its tables' history windows"
      - alert: IsochroneHistoryFails
        expr: increase(isochrone_history_failures_total[15m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has lost history, because a file was damaged or could not be written"
      - alert: IsochroneFlushOverdue
        expr: isochrone_flush_overdue_seconds > 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} can't write partition {{ $labels.partition }} to its store on disk"
      - alert: IsochroneCheckpointOverdue
        expr: isochrone_checkpoint_overdue_seconds > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} can't make checkpoints of partition {{ $labels.partition }}: its log fills the disk"
      - alert: IsochronePurgeOverdue
        expr: isochrone_purge_overdue_seconds > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} does not purge the log of partition {{ $labels.partition }}"
      - alert: IsochroneUpgradeNotFinal
        expr: max by (region) (isochrone_format_level > 0) < 5
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "the upgrade of {{ $labels.region }} is not final: run 'isochrone upgrade finalize'"

  - name: isochrone-regions
    rules:
      - alert: IsochroneRegionBehind
        expr: max by (src, dst) (isochrone_rpo_seconds) > 60
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "if {{ $labels.src }} were lost now, {{ $labels.dst }} would lack its writes of the last {{ $value | humanizeDuration }}"
      - alert: IsochroneChangesLost
        expr: max by (region, partition) (isochrone_changes_lost) > 0
        labels: { severity: critical }
        annotations:
          summary: "partition {{ $labels.partition }} of {{ $labels.region }} lost changes that another region has: it serves neither writes nor strong reads"
      - alert: IsochroneTransactionInDoubt
        expr: isochrone_transactions_in_doubt > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} can't learn the outcome of transactions: their rows stay locked"
      - alert: IsochroneWrongCopies
        expr: max by (src, dst) (isochrone_wrong_copies) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.dst }} has wrong copies of rows of {{ $labels.src }}: run 'isochrone verify --regions'"
      - alert: IsochroneLinkParked
        expr: isochrone_link_state{state="parked"} == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "replication from {{ $labels.src }} to {{ $labels.dst }} is blocked until an operator intervenes"
      - alert: IsochroneLinkPaused
        expr: isochrone_link_state{state="paused"} == 1
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "replication from {{ $labels.src }} to {{ $labels.dst }} has been paused for an hour"
      - alert: IsochroneClocksApart
        expr: abs(isochrone_clock_offset_seconds) - isochrone_clock_offset_error_seconds > 0.25
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "the clocks of {{ $labels.instance }} and {{ $labels.peer }} differ by more than half of the maximum offset"
      - alert: IsochroneDirectoryWithoutLeader
        expr: isochrone_controller_leader_known == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} knows no leader of the {{ $labels.directory }} directory: tables can't be changed"
      - alert: IsochroneDirectoryReverted
        expr: max(isochrone_controller_reverted) > 0
        labels: { severity: critical }
        annotations:
          summary: "the controllers' directory is older than that of another server: tables can't be changed"
      - alert: IsochroneBackupOld
        expr: min by (backup) (isochrone_backup_age_seconds) > 900
        labels: { severity: critical }
        annotations:
          summary: "backup {{ $labels.backup }} can restore nothing of the last 15 minutes"
