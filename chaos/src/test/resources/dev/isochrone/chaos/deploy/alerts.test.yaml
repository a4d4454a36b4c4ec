# Checks that each alert of docs/operating/alerts.yaml fires. MonitoringTest runs this file with promtool test rules.
rule_files: [alerts.yaml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - { series: 'up{job="isochrone",region="eu-west",instance="a"}', values: '0x90' }
      - { series: 'isochrone_leads{region="eu-west",partition="0",instance="a"}', values: '0x90' }
      - { series: 'isochrone_leads{region="eu-west",partition="0",instance="b"}', values: '0x90' }
      - { series: 'isochrone_leads{region="eu-west",partition="1",instance="a"}', values: '0x90' }
      - { series: 'isochrone_leads{region="eu-west",partition="1",instance="b"}', values: '1x90' }
      - { series: 'isochrone_leads{region="us-east",partition="0",instance="d"}', values: '1x60 stale' }
      - { series: 'isochrone_standing_still_seconds{partition="0",instance="a"}', values: '60+60x90' }
      - { series: 'isochrone_requests_total{region="eu-west",instance="a",kind="put",outcome="OVERLOADED"}', values: '0+60x90' }
      - { series: 'isochrone_requests_total{region="eu-west",instance="a",kind="put",outcome="defect"}', values: '0x85 1x5' }
      - { series: 'isochrone_certificate_expiry_timestamp_seconds{instance="a"}', values: '1209600x90' }
      - { series: 'isochrone_certificate_expiry_timestamp_seconds{instance="b"}', values: '31536000x90' }
      - { series: 'isochrone_crl_expiry_timestamp_seconds{instance="a"}', values: '3600x90' }
      - { series: 'isochrone_crl_expiry_timestamp_seconds{instance="b"}', values: '86400x90' }
      - { series: 'isochrone_wrapping_keys_failing{instance="a",of="region"}', values: '0x80 1x10' }
      - { series: 'isochrone_wrapping_keys_failing{instance="a",of="subjects"}', values: '0x90' }
      - { series: 'isochrone_audit_failures_total{instance="a"}', values: '0x85 1x5' }
      - { series: 'isochrone_audit_failures_total{instance="b"}', values: '3x90' }
      - { series: 'isochrone_disk_used_ratio{partition="0",instance="a"}', values: '0.93x90' }
      - { series: 'isochrone_disk_used_ratio{partition="0",instance="b"}', values: '0.86x90' }
      - { series: 'isochrone_disk_used_ratio{partition="0",instance="c"}', values: '0.5x90' }
      - { series: 'isochrone_history_evicted_bytes_total{instance="a"}', values: '0x85 8000000x5' }
      - { series: 'isochrone_history_evicted_bytes_total{instance="b"}', values: '8000000x90' }
      - { series: 'isochrone_history_failures_total{instance="a"}', values: '0x85 1x5' }
      - { series: 'isochrone_history_failures_total{instance="b"}', values: '3x90' }
      - { series: 'isochrone_flush_overdue_seconds{partition="0",instance="a"}', values: '60+60x90' }
      - { series: 'isochrone_flush_overdue_seconds{partition="0",instance="b"}', values: '0x90' }
      - { series: 'isochrone_checkpoint_overdue_seconds{partition="0",instance="a"}', values: '0x60 60+60x30' }
      - { series: 'isochrone_checkpoint_overdue_seconds{partition="0",instance="b"}', values: '0x90' }
      - { series: 'isochrone_purge_overdue_seconds{partition="1",instance="a"}', values: '60+60x90' }
      - { series: 'isochrone_purge_overdue_seconds{partition="0",instance="a"}', values: '0x90' }
      - { series: 'isochrone_format_level{region="eu-west",instance="a"}', values: '0x5 2x85' }
      - { series: 'isochrone_format_level{region="eu-west",instance="b"}', values: '0x20 2x70' }
      - { series: 'isochrone_format_level{region="us-east",instance="d"}', values: '1x40 5x50' }
      - { series: 'isochrone_rpo_seconds{partition="0",src="eu-west",dst="us-east",instance="a"}', values: '90x90' }
      - { series: 'isochrone_rpo_seconds{partition="0",src="us-east",dst="eu-west",instance="d"}', values: '0.5x90' }
      - { series: 'isochrone_changes_lost{region="eu-west",partition="0",instance="a"}', values: '1x90' }
      - { series: 'isochrone_changes_lost{region="us-east",partition="0",instance="d"}', values: '0x90' }
      - { series: 'isochrone_transactions_in_doubt{instance="a"}', values: '2x90' }
      - { series: 'isochrone_transactions_in_doubt{instance="b"}', values: '0x90' }
      - { series: 'isochrone_wrong_copies{partition="0",src="eu-west",dst="us-east",instance="a"}', values: '3x90' }
      - { series: 'isochrone_wrong_copies{partition="0",src="us-east",dst="eu-west",instance="d"}', values: '0x90' }
      - { series: 'isochrone_link_state{partition="0",src="eu-west",dst="us-east",state="parked",instance="a"}', values: '1x90' }
      - { series: 'isochrone_link_state{partition="1",src="eu-west",dst="us-east",state="paused",instance="a"}', values: '1x90' }
      - { series: 'isochrone_clock_offset_seconds{instance="a",peer="b"}', values: '-0.3x90' }
      - { series: 'isochrone_clock_offset_error_seconds{instance="a",peer="b"}', values: '0.01x90' }
      - { series: 'isochrone_clock_offset_seconds{instance="a",peer="d"}', values: '0.3x90' }
      - { series: 'isochrone_clock_offset_error_seconds{instance="a",peer="d"}', values: '0.1x90' }
      - { series: 'isochrone_controller_leader_known{region="eu-west",directory="global",instance="ctl"}', values: '0x90' }
      - { series: 'isochrone_controller_reverted{instance="ctl"}', values: '1x90' }
    alert_rule_test:
      - alertname: IsochroneServerDown
        eval_time: 88m
        exp_alerts:
          - exp_labels: { severity: warning, job: isochrone, region: eu-west, instance: a }
            exp_annotations: { summary: "a of eu-west does not answer" }
      - alertname: IsochroneNoLeader
        eval_time: 88m
        exp_alerts:
          - exp_labels: { severity: critical, region: eu-west, partition: "0" }
            exp_annotations: { summary: "partition 0 of eu-west has no leader and accepts no writes" }
          - exp_labels: { severity: critical, region: us-east, partition: "0" }
            exp_annotations: { summary: "partition 0 of us-east has no leader and accepts no writes" }
      - alertname: IsochroneStandingStill
        eval_time: 88m
        exp_alerts:
          - exp_labels: { severity: warning, partition: "0", instance: a }
            exp_annotations: { summary: "a: partition 0 has stopped applying log entries" }
      - alertname: IsochroneOverloaded
        eval_time: 88m
        exp_alerts:
          - exp_labels: { severity: warning, region: eu-west }
            exp_annotations: { summary: "eu-west refuses requests because its queues are full" }
      - alertname: IsochroneDefect
        eval_time: 88m
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: "a failed to answer a request because of an internal error" }
      - alertname: IsochroneCertificateExpires
        eval_time: 88m
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: "the certificate of a expires in 13d 22h 32m 0s" }
      - alertname: IsochroneRevocationsOutdated
        eval_time: 88m
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: "the revocation lists of a have expired or are unreadable" }
      - alertname: IsochroneWrappingKeyFails
        eval_time: 88m
        exp_alerts:
          - exp_labels: { severity: critical, instance: a, of: region }
            exp_annotations: { summary: "a can't unwrap keys of its region; keep it running" }
      - alertname: IsochroneAuditFails
        eval_time: 88m
        exp_alerts:
          - exp_labels: { severity: critical, instance: a }
            exp_annotations: { summary: "a can't write its audit log, and refuses the calls that it would have to record" }
      - alertname: IsochroneDiskFilling
        eval_time: 88m
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: "the disk of a is 93% full; at 92 % it refuses writes" }
          - exp_labels: { severity: warning, instance: b }
            exp_annotations: { summary: "the disk of b is 86% full; at 92 % it refuses writes" }
      - alertname: IsochroneDiskFull
        eval_time: 88m
        exp_alerts:
          - exp_labels: { severity: critical, instance: a }
            exp_annotations: { summary: "a refuses writes: its disk is 93% full" }
      - alertname: IsochroneHistoryShortened
        eval_time: 88m
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: "a lacks the disk space for its tables' history windows" }
      - alertname: IsochroneHistoryFails
        eval_time: 88m
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: "a has lost history, because a file was damaged or could not be written" }
      - alertname: IsochroneFlushOverdue
        eval_time: 88m
        exp_alerts:
          - exp_labels: { severity: critical, partition: "0", instance: a }
            exp_annotations: { summary: "a can't write partition 0 to its store on disk" }
      - alertname: IsochroneCheckpointOverdue
        eval_time: 88m
        exp_alerts:
          - exp_labels: { severity: warning, partition: "0", instance: a }
            exp_annotations: { summary: "a can't make checkpoints of partition 0: its log fills the disk" }
      - alertname: IsochronePurgeOverdue
        eval_time: 88m
        exp_alerts:
          - exp_labels: { severity: warning, partition: "1", instance: a }
            exp_annotations: { summary: "a does not purge the log of partition 1" }
      - alertname: IsochroneUpgradeNotFinal
        eval_time: 88m
        exp_alerts:
          - exp_labels: { severity: warning, region: eu-west }
            exp_annotations: { summary: "the upgrade of eu-west is not final: run 'isochrone upgrade finalize'" }
      - alertname: IsochroneRegionBehind
        eval_time: 88m
        exp_alerts:
          - exp_labels: { severity: warning, src: eu-west, dst: us-east }
            exp_annotations: { summary: "if eu-west were lost now, us-east would lack its writes of the last 1m 30s" }
      - alertname: IsochroneChangesLost
        eval_time: 88m
        exp_alerts:
          - exp_labels: { severity: critical, region: eu-west, partition: "0" }
            exp_annotations: { summary: "partition 0 of eu-west lost changes that another region has: it serves neither writes nor strong reads" }
      - alertname: IsochroneTransactionInDoubt
        eval_time: 88m
        exp_alerts:
          - exp_labels: { severity: critical, instance: a }
            exp_annotations: { summary: "a can't learn the outcome of transactions: their rows stay locked" }
      - alertname: IsochroneWrongCopies
        eval_time: 88m
        exp_alerts:
          - exp_labels: { severity: warning, src: eu-west, dst: us-east }
            exp_annotations: { summary: "us-east has wrong copies of rows of eu-west: run 'isochrone verify --regions'" }
      - alertname: IsochroneLinkParked
        eval_time: 88m
        exp_alerts:
          - exp_labels: { severity: critical, partition: "0", src: eu-west, dst: us-east, state: parked, instance: a }
            exp_annotations: { summary: "replication from eu-west to us-east is blocked until an operator intervenes" }
      - alertname: IsochroneLinkPaused
        eval_time: 88m
        exp_alerts:
          - exp_labels: { severity: warning, partition: "1", src: eu-west, dst: us-east, state: paused, instance: a }
            exp_annotations: { summary: "replication from eu-west to us-east has been paused for an hour" }
      - alertname: IsochroneClocksApart
        eval_time: 88m
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, peer: b }
            exp_annotations: { summary: "the clocks of a and b differ by more than half of the maximum offset" }
      - alertname: IsochroneDirectoryWithoutLeader
        eval_time: 88m
        exp_alerts:
          - exp_labels: { severity: warning, region: eu-west, directory: global, instance: ctl }
            exp_annotations: { summary: "ctl knows no leader of the global directory: tables can't be changed" }
      - alertname: IsochroneDirectoryReverted
        eval_time: 88m
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations: { summary: "the controllers' directory is older than that of another server: tables can't be changed" }

  - name: a merge and a region's removal raise no alert, also while the node that reported them is down
    interval: 1m
    input_series:
      - { series: 'isochrone_leads{region="eu-west",partition="0",instance="a"}', values: '1x60 stale' }
      - { series: 'isochrone_leads{region="eu-west",partition="1",instance="a"}', values: '1x20 stale' }
      - { series: 'isochrone_partition_merged{region="eu-west",partition="1",instance="a"}', values: '_x21 1x39 stale' }
      - { series: 'isochrone_leads{region="sa-east",partition="0",instance="e"}', values: '1x30 stale' }
      - { series: 'isochrone_region_removed{region="eu-west",name="sa-east",instance="a"}', values: '_x30 1x30 stale' }
      - { series: 'isochrone_leads{region="us-east",partition="1",instance="d"}', values: '1x60 0x30' }
    alert_rule_test:
      - { alertname: IsochroneNoLeader, eval_time: 50m, exp_alerts: [] }
      - alertname: IsochroneNoLeader
        eval_time: 88m
        exp_alerts:
          - exp_labels: { severity: critical, region: eu-west, partition: "0" }
            exp_annotations: { summary: "partition 0 of eu-west has no leader and accepts no writes" }
          - exp_labels: { severity: critical, region: us-east, partition: "1" }
            exp_annotations: { summary: "partition 1 of us-east has no leader and accepts no writes" }

  - name: a backup that stops raises an alert, but a region that does not hear of it raises none
    interval: 1m
    input_series:
      - { series: 'isochrone_backup_age_seconds{backup="eu",instance="a"}', values: '30x10 30+60x30' }
      - { series: 'isochrone_backup_age_seconds{backup="eu",instance="d"}', values: '30+60x41' }
    alert_rule_test:
      - { alertname: IsochroneBackupOld, eval_time: 20m, exp_alerts: [] }
      - alertname: IsochroneBackupOld
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: critical, backup: eu }
            exp_annotations: { summary: "backup eu can restore nothing of the last 15 minutes" }
