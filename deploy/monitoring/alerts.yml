# Alerts for Prometheus. The links lead to the manual that the Debian package installs. To use
# another copy of the folder docs/, set its URL as the external label `folkmoot_docs`.
groups:
  - name: folkmoot
    rules:
      - alert: FolkmootNodeDown
        expr: up{job=~".*folkmoot.*"} == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Prometheus cannot reach {{ $labels.instance }}"
          runbook_url: '{{ or $externalLabels.folkmoot_docs "file:///usr/share/doc/folkmoot" }}/operating/runbooks.md#a-node-does-not-answer'
      - alert: FolkmootAllNodesGone
        expr: absent(folkmoot_build_info)
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "Prometheus gets metrics from no node"
          runbook_url: '{{ or $externalLabels.folkmoot_docs "file:///usr/share/doc/folkmoot" }}/operating/runbooks.md#a-node-does-not-answer'
      - alert: FolkmootNodeUnreachable
        expr: max by (job) (folkmoot_unreachable_nodes) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The cluster does not reach {{ $value }} of its nodes"
          runbook_url: '{{ or $externalLabels.folkmoot_docs "file:///usr/share/doc/folkmoot" }}/operating/runbooks.md#a-node-does-not-answer'
      - alert: FolkmootNoMajority
        expr: max by (job) (folkmoot_shards_without_majority) > 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "The groups of {{ $value }} shards commit no messages"
          runbook_url: '{{ or $externalLabels.folkmoot_docs "file:///usr/share/doc/folkmoot" }}/operating/runbooks.md#what-a-cluster-survives'
      - alert: FolkmootNodeNotReady
        expr: folkmoot_ready == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} cannot serve clients"
          runbook_url: '{{ or $externalLabels.folkmoot_docs "file:///usr/share/doc/folkmoot" }}/operating/runbooks.md#is-the-cluster-healthy'
      - alert: FolkmootShardsNotServed
        expr: folkmoot_shards_not_served > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has stopped serving the groups of an unreachable home"
          runbook_url: '{{ or $externalLabels.folkmoot_docs "file:///usr/share/doc/folkmoot" }}/operating/runbooks.md#what-a-cluster-survives'
      - alert: FolkmootMessagesWait
        expr: folkmoot_tentative_messages > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "Messages on {{ $labels.instance }} wait for their home region"
          runbook_url: '{{ or $externalLabels.folkmoot_docs "file:///usr/share/doc/folkmoot" }}/operating/runbooks.md#what-a-cluster-survives'
      - alert: FolkmootPathBroken
        expr: folkmoot_tunnels{role="reached"} > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} reaches {{ $value }} nodes only through a third region"
          runbook_url: '{{ or $externalLabels.folkmoot_docs "file:///usr/share/doc/folkmoot" }}/operating/runbooks.md#an-unstable-node-or-network'
      - alert: FolkmootLeaderChangesOften
        expr: increase(folkmoot_shard_leader_changes_total[15m]) > 10
        labels: { severity: warning }
        annotations:
          summary: "Shard {{ $labels.shard }} often changes its leader"
          runbook_url: '{{ or $externalLabels.folkmoot_docs "file:///usr/share/doc/folkmoot" }}/operating/runbooks.md#an-unstable-node-or-network'
      - alert: FolkmootVoterFallsBehind
        expr: folkmoot_shard_voter_lag > 1000 and deriv(folkmoot_shard_voter_lag[5m]) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.voter }} falls behind in shard {{ $labels.shard }}"
          runbook_url: '{{ or $externalLabels.folkmoot_docs "file:///usr/share/doc/folkmoot" }}/operating/runbooks.md#an-unstable-node-or-network'
      - alert: FolkmootForeignGossip
        expr: rate(folkmoot_gossip_refused_total[5m]) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} keeps refusing gossip packets"
          runbook_url: '{{ or $externalLabels.folkmoot_docs "file:///usr/share/doc/folkmoot" }}/operating/runbooks.md#replace-the-gossip-key'
      - alert: FolkmootShardOverloaded
        expr: rate(folkmoot_sequencer_refused_total[5m]) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The leader of shard {{ $labels.shard }} refuses commands"
          runbook_url: '{{ or $externalLabels.folkmoot_docs "file:///usr/share/doc/folkmoot" }}/operating/runbooks.md#split-an-overloaded-shard'
      - alert: FolkmootDamagedEntries
        expr: increase(folkmoot_damaged_entries_total{kind="found"}[1h]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has found changed entries in its store"
          runbook_url: '{{ or $externalLabels.folkmoot_docs "file:///usr/share/doc/folkmoot" }}/operating/runbooks.md#a-disk-that-fails'
      - alert: FolkmootSnapshotRefused
        expr: increase(folkmoot_snapshots_total{kind="refused"}[1h]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has refused a damaged snapshot of shard {{ $labels.shard }}"
          runbook_url: '{{ or $externalLabels.folkmoot_docs "file:///usr/share/doc/folkmoot" }}/operating/runbooks.md#a-disk-that-fails'
      - alert: FolkmootCopyDiverged
        expr: increase(folkmoot_copies_diverged_total[1h]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has discarded a copy with another history"
          runbook_url: '{{ or $externalLabels.folkmoot_docs "file:///usr/share/doc/folkmoot" }}/operating/runbooks.md#an-old-data-folder'
      - alert: FolkmootClockWrong
        expr: abs(folkmoot_clock_off_seconds) > 0.25
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "The clock of {{ $labels.instance }} differs from the others"
          runbook_url: '{{ or $externalLabels.folkmoot_docs "file:///usr/share/doc/folkmoot" }}/operating/runbooks.md#a-wrong-clock'
      - alert: FolkmootDiskNearlyFull
        expr: folkmoot_disk_free_bytes / folkmoot_disk_bytes < 0.1
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "Less than a tenth of the disk of {{ $labels.instance }} is free"
          runbook_url: '{{ or $externalLabels.folkmoot_docs "file:///usr/share/doc/folkmoot" }}/operating/runbooks.md#a-disk-that-fails'
      - alert: FolkmootDiskFullWithinAWeek
        expr: predict_linear(folkmoot_disk_free_bytes[1d], 7 * 86400) < 0 and folkmoot_disk_free_bytes offset 6h
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "The disk of {{ $labels.instance }} is full within a week"
          runbook_url: '{{ or $externalLabels.folkmoot_docs "file:///usr/share/doc/folkmoot" }}/operating/runbooks.md#a-disk-that-fails'
      - alert: FolkmootBackupBehind
        expr: folkmoot_backup_age_seconds > 600
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "The backup lacks the last {{ $value | humanizeDuration }} of {{ $labels.instance }}"
          runbook_url: '{{ or $externalLabels.folkmoot_docs "file:///usr/share/doc/folkmoot" }}/operating/runbooks.md#the-backup-fails'
      - alert: FolkmootBackupUnchecked
        expr: max by (job) (folkmoot_backup_checked_age_seconds) > 35 * 86400
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "Nobody has checked the backup for {{ $value | humanizeDuration }}"
          runbook_url: '{{ or $externalLabels.folkmoot_docs "file:///usr/share/doc/folkmoot" }}/operating/runbooks.md#the-backup-fails'
      - alert: FolkmootBucketFails
        expr: folkmoot_bucket_failing > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} cannot use the bucket for uploaded files"
          runbook_url: '{{ or $externalLabels.folkmoot_docs "file:///usr/share/doc/folkmoot" }}/operating/runbooks.md#the-bucket-fails'
      - alert: FolkmootArchiveFails
        expr: increase(folkmoot_archive_failures_total[10m]) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot {{ $labels.what }} the archive"
          runbook_url: '{{ or $externalLabels.folkmoot_docs "file:///usr/share/doc/folkmoot" }}/operating/runbooks.md#the-archive-fails'
      - alert: FolkmootArchiveLost
        expr: folkmoot_archive_lost_objects > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} misses {{ $value }} objects of the archive"
          runbook_url: '{{ or $externalLabels.folkmoot_docs "file:///usr/share/doc/folkmoot" }}/operating/runbooks.md#the-archive-has-lost-messages'
      - alert: FolkmootFilesLost
        expr: folkmoot_lost_files > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} misses {{ $value }} uploaded files"
          runbook_url: '{{ or $externalLabels.folkmoot_docs "file:///usr/share/doc/folkmoot" }}/operating/runbooks.md#uploaded-files-are-lost'
      - alert: FolkmootFewFilesLeft
        # The node keeps five eighths of its files from clients, at most 2,500.
        expr: process_open_fds > 0.8 * (process_max_fds - clamp_max(process_max_fds * 0.625, 2500)) and on (job, instance) folkmoot_build_info
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is near its limit for open files"
          runbook_url: '{{ or $externalLabels.folkmoot_docs "file:///usr/share/doc/folkmoot" }}/operating/runbooks.md#too-many-open-files'
      - alert: FolkmootCertificateEnds
        expr: folkmoot_certificate_left_seconds{source="file"} < 7 * 86400 or folkmoot_certificate_left_seconds < 86400
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The certificate of {{ $labels.instance }} ends in {{ $value | humanizeDuration }}"
          runbook_url: '{{ or $externalLabels.folkmoot_docs "file:///usr/share/doc/folkmoot" }}/operating/runbooks.md#a-certificate-that-ends'
      - alert: FolkmootUnreadableMessages
        expr: sum by (job, reason) (increase(folkmoot_unreadable_messages_total[1h])) > 20
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "Devices cannot read encrypted messages: {{ $labels.reason }}"
          runbook_url: '{{ or $externalLabels.folkmoot_docs "file:///usr/share/doc/folkmoot" }}/operating/runbooks.md#unreadable-messages'
      - alert: FolkmootPushDropped
        expr: increase(folkmoot_push_dropped_total[15m]) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} drops push notifications: {{ $labels.reason }}"
          runbook_url: '{{ or $externalLabels.folkmoot_docs "file:///usr/share/doc/folkmoot" }}/operating/runbooks.md#lost-notifications'
      # The findings of the nodes. The last rule takes each kind that no other rule covers, also new ones.
      - alert: FolkmootCertificateNotIssued
        expr: folkmoot_findings{kind=~"certificate_(missing|lacks_name|not_renewed)"} > 0
        for: 3h
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} does not get its certificate: {{ $labels.kind }}"
          runbook_url: '{{ or $externalLabels.folkmoot_docs "file:///usr/share/doc/folkmoot" }}/operating/runbooks.md#a-certificate-that-ends'
      - alert: FolkmootSignInFails
        expr: max by (job) (folkmoot_findings{kind="provider_failing"}) > 0
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "People cannot sign in through a provider"
          runbook_url: '{{ or $externalLabels.folkmoot_docs "file:///usr/share/doc/folkmoot" }}/operating/runbooks.md#a-provider-that-fails'
      - alert: FolkmootNoBackup
        expr: max by (job) (folkmoot_findings{kind="no_backup"}) > 0
        for: 1d
        labels: { severity: warning }
        annotations:
          summary: "The cluster has no backup"
          runbook_url: '{{ or $externalLabels.folkmoot_docs "file:///usr/share/doc/folkmoot" }}/operating/runbooks.md#findings'
      - alert: FolkmootReportsWait
        expr: sum by (job) (max_over_time(folkmoot_open_cases[5m])) > 0
        for: 12h
        labels: { severity: warning }
        annotations:
          summary: "Reports wait for a moderator"
          runbook_url: '{{ or $externalLabels.folkmoot_docs "file:///usr/share/doc/folkmoot" }}/operating/runbooks.md#reports-that-wait'
      - alert: FolkmootReportsFull
        expr: max by (job) (folkmoot_open_cases) >= 5000
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "Reports of word lists and the check wait for room in the queue"
          runbook_url: '{{ or $externalLabels.folkmoot_docs "file:///usr/share/doc/folkmoot" }}/operating/runbooks.md#reports-that-wait'
      - alert: FolkmootFinding
        expr: max by (job, kind) (folkmoot_findings{severity!="advice",kind!~"certificate_.*|backup_.*|bucket_failing|archive_.*|files_lost|provider_failing|.*_unreachable|no_.*majority|node_not_ready|node_drain.*"}) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The cluster needs an operator: {{ $labels.kind }}"
          runbook_url: '{{ or $externalLabels.folkmoot_docs "file:///usr/share/doc/folkmoot" }}/operating/runbooks.md#findings'
