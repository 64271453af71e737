# Prometheus alert rules for Tenure. The label "job" is Prometheus' name for the application, and "election" is the name of an election
# or of a scheduled job. "namespace" is that of Kubernetes, and may be absent. Remove it if one election spans several namespaces.
# alerts-test.yml tests these rules: promtool test rules alerts-test.yml
groups:
  - name: tenure
    rules:
      # The look back covers an election whose replicas are all gone. After you retire an election, this alert lasts for a day.
      - alert: TenureNoLeader
        expr: |
          max by (namespace, job, election) (max_over_time(tenure_leading[1d]))
            unless sum by (namespace, job, election) (tenure_leading) > 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: Nobody leads {{ $labels.election }}.
      - alert: TenureTwoLeaders
        expr: sum by (namespace, job, election) (tenure_leading) > 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: Several replicas lead {{ $labels.election }}, so compare their store and namespace.
      - alert: TenureDown
        expr: tenure_down == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The client cannot use the store. Its health says why.
      - alert: TenureImpaired
        expr: tenure_impaired == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Some work may not get done in this replica. Its health says why.
      # Raise the limit of 1800 s if a run may take longer. The window bridges a failover, so the alert does not start again.
      - alert: TenureJobOverdue
        expr: |
          time() - max by (namespace, job, election) (max_over_time(tenure_job_next_due_seconds[10m])) > 1800
            unless max by (namespace, job, election) (max_over_time(tenure_job_paused[10m])) == 1
        labels:
          severity: warning
        annotations:
          summary: The run of {{ $labels.election }} has not finished 30 minutes after its due time.
      # The counter misses a run that is given up as a process starts or ends. Without abs, a time from a wrong clock could fire for years.
      - alert: TenureJobGivenUp
        expr: |
          sum by (namespace, job, election) (increase(tenure_job_runs_total{outcome="given_up"}[1h])) > 0
            or abs(time() - max by (namespace, job, election) (max_over_time(tenure_job_last_given_up_seconds[1h]))) < 3600
        labels:
          severity: warning
        annotations:
          summary: A run of {{ $labels.election }} was given up.
      - alert: TenureTaskProblem
        expr: increase(tenure_problems_total{event=~"CallbackFailed|TaskFailed|TaskStuck|KeyStuck|RunInterrupted|RunsMissed"}[5m]) > 0
        labels:
          severity: warning
        annotations:
          summary: A task has reported {{ $labels.event }}.
      # Prometheus extrapolates an increase, so a single loss can count as slightly more than 1.
      - alert: TenureLeasesLost
        expr: increase(tenure_losses_total{reason!="CLIENT_CLOSED"}[15m]) >= 2
        labels:
          severity: warning
        annotations:
          summary: The client keeps losing leases, with the reason {{ $labels.reason }}.
      # A leaked lease can keep its lock until the process ends, so this alert lasts as long.
      - alert: TenureLeaseLeaked
        expr: tenure_problems_total{event="LeaseLeaked"} > 0
        labels:
          severity: warning
        annotations:
          summary: A lease was never closed, so its lock may be stuck. The log names the lock.
