# Alert rules for `paceline metrics --listen`. Scrape every node: each reports its own view of the whole cluster.
# The metric `paceline_problem` has the problems of `paceline status`, so these rules cover all of them.
groups:
  - name: paceline
    rules:
      - alert: PacelineDaemonDown
        expr: paceline_up == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          runbook: "/usr/share/doc/paceline/docs/alert-rules.md#pacelinedaemondown"
          summary: "pacelined on {{ $labels.instance }} does not reply"
          description: "Run: systemctl status pacelined"
      - alert: PacelineSilent
        # A job is a cluster if it has had `paceline_up`. The alert refers to itself, so that it outlasts this range.
        expr: >-
          max by (job) (up) and on (job) (present_over_time(paceline_up[1d]) or ALERTS{alertname="PacelineSilent"})
          unless on (job) paceline_up == 1
        for: 30s
        labels: { severity: critical }
        annotations:
          runbook: "/usr/share/doc/paceline/docs/alert-rules.md#pacelinesilent"
          summary: "No node of cluster {{ $labels.job }} replies"
          description: "Its services may be down. Check the hosts, and run on one: paceline status"
      - alert: PacelineCritical
        expr: max by (job, kind, subject) (paceline_problem{severity="critical", handling!="planned"} == 1)
        for: 30s
        labels: { severity: critical }
        annotations:
          runbook: "/usr/share/doc/paceline/docs/alert-rules.md#pacelinecritical"
          summary: "Cluster {{ $labels.job }} has a critical problem: {{ $labels.kind }} {{ $labels.subject }}"
          description: "For the cause and the remedy, run: paceline status"
      - alert: PacelineWarning
        expr: max by (job, kind, subject) (paceline_problem{severity="warning", handling!="planned"} == 1)
        for: 2m
        labels: { severity: warning }
        annotations:
          runbook: "/usr/share/doc/paceline/docs/alert-rules.md#pacelinewarning"
          summary: "Cluster {{ $labels.job }} has a problem: {{ $labels.kind }} {{ $labels.subject }}"
          description: "For the cause and the remedy, run: paceline status"
      - alert: PacelinePlannedWork
        expr: max by (job, kind, subject, severity) (paceline_problem{handling="planned", severity="critical"} == 1 or paceline_problem{handling="planned", kind="node"} == 1)
        for: 5m
        annotations:
          runbook: "/usr/share/doc/paceline/docs/alert-rules.md#pacelineplannedwork"
          summary: "Planned work in cluster {{ $labels.job }} keeps something down: {{ $labels.kind }} {{ $labels.subject }}"
          description: "For the cause and the remedy, run: paceline status"
      - alert: PacelineResourceDown
        expr: max by (job, resource) (paceline_resource_down == 1 and on (job, instance) paceline_quorate == 1)
        for: 30s
        labels: { severity: info }
        annotations:
          runbook: "/usr/share/doc/paceline/docs/alert-rules.md#pacelineresourcedown"
          summary: "Resource {{ $labels.resource }} is down, or has no primary"
          description: "Run: paceline explain {{ $labels.resource }}"
