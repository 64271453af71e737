rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  - name: all replicas are gone
    interval: 1m
    input_series:
      - series: 'tenure_leading{election="reports",job="billing",instance="a"}'
        values: 1 1 1 stale
      - series: 'tenure_leading{election="reports",job="billing",instance="b"}'
        values: 0 0 0 stale
    alert_rule_test:
      - eval_time: 20m
        alertname: TenureNoLeader
        exp_alerts:
          - exp_labels: {election: reports, job: billing, severity: critical}
            exp_annotations:
              summary: Nobody leads reports.
  - name: two applications use the same election name
    interval: 1m
    input_series:
      - series: 'tenure_leading{election="reports",job="billing"}'
        values: 1x30
      - series: 'tenure_leading{election="reports",job="shop"}'
        values: 1x30
    alert_rule_test:
      - eval_time: 20m
        alertname: TenureNoLeader
        exp_alerts: []
      - eval_time: 20m
        alertname: TenureTwoLeaders
        exp_alerts: []
  - name: a failover takes less than a minute
    interval: 1m
    input_series:
      - series: 'tenure_leading{election="reports",job="billing",instance="a"}'
        values: 1 1 stale
      - series: 'tenure_leading{election="reports",job="billing",instance="b"}'
        values: 0 0 0 1x10
    alert_rule_test:
      - eval_time: 4m
        alertname: TenureNoLeader
        exp_alerts: []
  - name: two replicas lead
    interval: 1m
    input_series:
      - series: 'tenure_leading{election="reports",job="billing",instance="a"}'
        values: 1x9
      - series: 'tenure_leading{election="reports",job="billing",instance="b"}'
        values: 1x9
    alert_rule_test:
      - eval_time: 5m
        alertname: TenureTwoLeaders
        exp_alerts:
          - exp_labels: {election: reports, job: billing, severity: critical}
            exp_annotations:
              summary: Several replicas lead reports, so compare their store and namespace.
  - name: a job stays overdue through a failover
    interval: 1m
    input_series:
      - series: 'tenure_job_next_due_seconds{election="reports",job="billing",instance="a"}'
        values: 60x39 stale
      - series: 'tenure_job_next_due_seconds{election="reports",job="billing",instance="b"}'
        values: _x43 60x30
    alert_rule_test:
      - eval_time: 30m
        alertname: TenureJobOverdue
        exp_alerts: []
      - eval_time: 41m
        alertname: TenureJobOverdue
        exp_alerts:
          - exp_labels: {election: reports, job: billing, severity: warning}
            exp_annotations:
              summary: The run of reports has not finished 30 minutes after its due time.
      - eval_time: 60m
        alertname: TenureJobOverdue
        exp_alerts:
          - exp_labels: {election: reports, job: billing, severity: warning}
            exp_annotations:
              summary: The run of reports has not finished 30 minutes after its due time.
  - name: a paused job is not overdue
    interval: 1m
    input_series:
      - series: 'tenure_job_next_due_seconds{election="reports",job="billing"}'
        values: 60x60
      - series: 'tenure_job_paused{election="reports",job="billing"}'
        values: 1x60
    alert_rule_test:
      - eval_time: 50m
        alertname: TenureJobOverdue
        exp_alerts: []
  - name: a run is given up
    interval: 1m
    input_series:
      - series: 'tenure_job_runs_total{election="reports",job="billing",outcome="given_up"}'
        values: 0 0 1x9
    alert_rule_test:
      - eval_time: 5m
        alertname: TenureJobGivenUp
        exp_alerts:
          - exp_labels: {election: reports, job: billing, severity: warning}
            exp_annotations:
              summary: A run of reports was given up.
  - name: the store is unavailable and leases are lost
    interval: 1m
    input_series:
      - series: 'tenure_down{job="billing"}'
        values: 1x9
      - series: 'tenure_losses_total{job="billing",reason="EXPIRED"}'
        values: 0+1x9
      - series: 'tenure_problems_total{event="TaskStuck",job="billing"}'
        values: 0+1x9
      - series: 'tenure_problems_total{event="CallbackFailed",job="billing"}'
        values: 0+1x9
    alert_rule_test:
      - eval_time: 5m
        alertname: TenureDown
        exp_alerts:
          - exp_labels: {job: billing, severity: critical}
            exp_annotations:
              summary: The client cannot use the store. Its health says why.
      - eval_time: 5m
        alertname: TenureLeasesLost
        exp_alerts:
          - exp_labels: {job: billing, reason: EXPIRED, severity: warning}
            exp_annotations:
              summary: The client keeps losing leases, with the reason EXPIRED.
      - eval_time: 5m
        alertname: TenureTaskProblem
        exp_alerts:
          - exp_labels: {job: billing, event: TaskStuck, severity: warning}
            exp_annotations:
              summary: A task has reported TaskStuck.
          - exp_labels: {job: billing, event: CallbackFailed, severity: warning}
            exp_annotations:
              summary: A task has reported CallbackFailed.
  - name: one lost lease raises no alert, but a second one does
    interval: 17s
    input_series:
      - series: 'tenure_losses_total{job="billing",reason="EXPIRED"}'
        values: 0x80 1x20 2x20
    alert_rule_test:
      - eval_time: 26m
        alertname: TenureLeasesLost
        exp_alerts: []
      - eval_time: 32m
        alertname: TenureLeasesLost
        exp_alerts:
          - exp_labels: {job: billing, reason: EXPIRED, severity: warning}
            exp_annotations:
              summary: The client keeps losing leases, with the reason EXPIRED.
  - name: staging does not hide production
    interval: 1m
    input_series:
      - series: 'tenure_leading{election="reports",job="billing",namespace="staging"}'
        values: 1x30
      - series: 'tenure_leading{election="reports",job="billing",namespace="production"}'
        values: 1x10 0x20
    alert_rule_test:
      - eval_time: 10m
        alertname: TenureTwoLeaders
        exp_alerts: []
      - eval_time: 20m
        alertname: TenureNoLeader
        exp_alerts:
          - exp_labels: {election: reports, job: billing, namespace: production, severity: critical}
            exp_annotations:
              summary: Nobody leads reports.
  - name: a run was given up under a clock that was a day ahead
    interval: 1m
    input_series:
      - series: 'tenure_job_last_given_up_seconds{election="reports",job="billing"}'
        values: 86400x90
    alert_rule_test:
      - eval_time: 90m
        alertname: TenureJobGivenUp
        exp_alerts: []
  - name: a lease has leaked before the first scrape
    interval: 1m
    input_series:
      - series: 'tenure_problems_total{event="LeaseLeaked",job="billing"}'
        values: 1x90
    alert_rule_test:
      - eval_time: 90m
        alertname: TenureLeaseLeaked
        exp_alerts:
          - exp_labels: {job: billing, event: LeaseLeaked, severity: warning}
            exp_annotations:
              summary: A lease was never closed, so its lock may be stuck. The log names the lock.
  - name: one replica has been impaired for long, and another only briefly
    interval: 1m
    input_series:
      - series: 'tenure_impaired{job="billing",instance="a"}'
        values: 1x90
      - series: 'tenure_impaired{job="billing",instance="b"}'
        values: 0x85 1x4
    alert_rule_test:
      - eval_time: 90m
        alertname: TenureImpaired
        exp_alerts:
          - exp_labels: {job: billing, instance: a, severity: warning}
            exp_annotations:
              summary: Some work may not get done in this replica. Its health says why.
