# For `promtool test rules`: the alerts that calculate something.
rule_files: [alerts.yml]
tests:
  - name: a disk that loses 1 GB an hour alerts with 100 GB left, and not with 500
    interval: 1m
    external_labels: { folkmoot_docs: "https://docs.example.org" }
    input_series:
      - series: folkmoot_disk_free_bytes{instance="small"}
        values: 100000000000-16666666x600
      - series: folkmoot_disk_free_bytes{instance="large"}
        values: 500000000000-16666666x600
    alert_rule_test:
      - alertname: FolkmootDiskFullWithinAWeek
        eval_time: 3h
        exp_alerts: []
      - alertname: FolkmootDiskFullWithinAWeek
        eval_time: 8h
        exp_alerts:
          - exp_labels: { instance: small, severity: warning }
            exp_annotations:
              summary: The disk of small is full within a week
              runbook_url: https://docs.example.org/operating/runbooks.md#a-disk-that-fails

  - name: five days are little for a certificate in a file, and normal for one that the node renews
    interval: 1m
    input_series:
      - series: folkmoot_certificate_left_seconds{instance="a",source="file"}
        values: 432000x20
      - series: folkmoot_certificate_left_seconds{instance="b",source="acme"}
        values: 432000x20
    alert_rule_test:
      - alertname: FolkmootCertificateEnds
        eval_time: 15m
        exp_alerts:
          - exp_labels: { instance: a, source: file, severity: warning }
            exp_annotations:
              summary: The certificate of a ends in 5d 0h 0m 0s
              runbook_url: file:///usr/share/doc/folkmoot/operating/runbooks.md#a-certificate-that-ends

  - name: a voter that catches up, and a program that is no node, raise nothing
    interval: 1m
    input_series:
      - series: folkmoot_shard_voter_lag{shard="1",voter="2"}
        values: 50000-1000x20
      - series: process_open_fds{job="other",instance="c"}
        values: 999x20
      - series: process_max_fds{job="other",instance="c"}
        values: 1000x20
    alert_rule_test:
      - { alertname: FolkmootVoterFallsBehind, eval_time: 15m, exp_alerts: [] }
      - { alertname: FolkmootFewFilesLeft, eval_time: 15m, exp_alerts: [] }

  - name: a cluster without any target alerts
    interval: 1m
    input_series:
      - series: folkmoot_build_info{instance="a"}
        values: 1x5 stale
    alert_rule_test:
      - { alertname: FolkmootAllNodesGone, eval_time: 5m, exp_alerts: [] }
      - alertname: FolkmootAllNodesGone
        eval_time: 9m
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: Prometheus gets metrics from no node
              runbook_url: file:///usr/share/doc/folkmoot/operating/runbooks.md#a-node-does-not-answer

  - name: reports wait for half a day, although their shard changes its leader
    interval: 1m
    input_series:
      - series: folkmoot_open_cases{instance="a"}
        values: 2x300 0x500
      - series: folkmoot_open_cases{instance="b"}
        values: 0x302 2x500
    alert_rule_test:
      - { alertname: FolkmootReportsWait, eval_time: 11h, exp_alerts: [] }
      - alertname: FolkmootReportsWait
        eval_time: 13h
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: Reports wait for a moderator
              runbook_url: file:///usr/share/doc/folkmoot/operating/runbooks.md#reports-that-wait

  - name: a queue that is too full for word lists
    interval: 1m
    input_series:
      - { series: folkmoot_open_cases, values: 4999x5 5000x5 }
    alert_rule_test:
      - { alertname: FolkmootReportsFull, eval_time: 5m, exp_alerts: [] }
      - alertname: FolkmootReportsFull
        eval_time: 10m
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: Reports of word lists and the check wait for room in the queue
              runbook_url: file:///usr/share/doc/folkmoot/operating/runbooks.md#reports-that-wait

  - name: each finding raises one alert, and advice none
    interval: 1m
    input_series:
      - series: folkmoot_findings{instance="a",kind="certificate_missing",severity="warning"}
        values: 1x200
      - series: folkmoot_findings{instance="a",kind="hook_failing",severity="warning"}
        values: 1x200
      - series: folkmoot_findings{instance="b",kind="hook_failing",severity="warning"}
        values: 1x200
      - series: folkmoot_findings{instance="a",kind="third_node",severity="advice"}
        values: 1x200
    alert_rule_test:
      - { alertname: FolkmootCertificateNotIssued, eval_time: 2h, exp_alerts: [] }
      - alertname: FolkmootCertificateNotIssued
        eval_time: 190m
        exp_alerts:
          - exp_labels: { instance: a, kind: certificate_missing, severity: warning }
            exp_annotations:
              summary: "a does not get its certificate: certificate_missing"
              runbook_url: file:///usr/share/doc/folkmoot/operating/runbooks.md#a-certificate-that-ends
      - alertname: FolkmootFinding
        eval_time: 190m
        exp_alerts:
          - exp_labels: { kind: hook_failing, severity: warning }
            exp_annotations:
              summary: "The cluster needs an operator: hook_failing"
              runbook_url: file:///usr/share/doc/folkmoot/operating/runbooks.md#findings
  - name: many unreadable messages alert, and a few do not
    interval: 1m
    input_series:
      - series: folkmoot_unreadable_messages_total{instance="a",reason="no_key"}
        values: 0+2x60
      - series: folkmoot_unreadable_messages_total{instance="a",reason="damaged"}
        values: 0x10 3x50
    alert_rule_test:
      - alertname: FolkmootUnreadableMessages
        eval_time: 50m
        exp_alerts:
          - exp_labels: { reason: no_key, severity: warning }
            exp_annotations:
              summary: "Devices cannot read encrypted messages: no_key"
              runbook_url: file:///usr/share/doc/folkmoot/operating/runbooks.md#unreadable-messages
  - name: dropped notifications alert until no more are dropped
    interval: 1m
    input_series:
      - series: folkmoot_push_dropped_total{instance="a",reason="too_many_users"}
        values: 0x10 500x50
    alert_rule_test:
      - alertname: FolkmootPushDropped
        eval_time: 20m
        exp_alerts:
          - exp_labels: { instance: a, reason: too_many_users, severity: warning }
            exp_annotations:
              summary: "a drops push notifications: too_many_users"
              runbook_url: file:///usr/share/doc/folkmoot/operating/runbooks.md#lost-notifications
      - { alertname: FolkmootPushDropped, eval_time: 40m, exp_alerts: [] }
  - name: a bucket that keeps failing alerts, and a short failure does not
    interval: 1m
    input_series:
      - series: folkmoot_bucket_failing{instance="a"}
        values: 1x15
      - series: folkmoot_bucket_failing{instance="b"}
        values: 0x8 1x6
    alert_rule_test:
      - alertname: FolkmootBucketFails
        eval_time: 10m
        exp_alerts:
          - exp_labels: { instance: a, severity: critical }
            exp_annotations:
              summary: "a cannot use the bucket for uploaded files"
              runbook_url: file:///usr/share/doc/folkmoot/operating/runbooks.md#the-bucket-fails
  - name: an archive that keeps failing alerts, and one failure does not
    interval: 1m
    input_series:
      - series: folkmoot_archive_failures_total{instance="a",what="write"}
        values: 0+1x30
      - series: folkmoot_archive_failures_total{instance="a",what="read"}
        values: 0x15 1x15
    alert_rule_test:
      - alertname: FolkmootArchiveFails
        eval_time: 20m
        exp_alerts:
          - exp_labels: { instance: a, what: write, severity: warning }
            exp_annotations:
              summary: "a cannot write the archive"
              runbook_url: file:///usr/share/doc/folkmoot/operating/runbooks.md#the-archive-fails
  - name: lost objects and files alert at once
    interval: 1m
    input_series:
      - series: folkmoot_archive_lost_objects{instance="a"}
        values: 0x5 2x5
      - series: folkmoot_lost_files{instance="a"}
        values: 0x5 3x5
    alert_rule_test:
      - { alertname: FolkmootArchiveLost, eval_time: 4m, exp_alerts: [] }
      - alertname: FolkmootArchiveLost
        eval_time: 8m
        exp_alerts:
          - exp_labels: { instance: a, severity: critical }
            exp_annotations:
              summary: "a misses 2 objects of the archive"
              runbook_url: file:///usr/share/doc/folkmoot/operating/runbooks.md#the-archive-has-lost-messages
      - alertname: FolkmootFilesLost
        eval_time: 8m
        exp_alerts:
          - exp_labels: { instance: a, severity: critical }
            exp_annotations:
              summary: "a misses 3 uploaded files"
              runbook_url: file:///usr/share/doc/folkmoot/operating/runbooks.md#uploaded-files-are-lost
