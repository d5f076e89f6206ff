# Alert rules for `paceline metrics --listen`. Scrape every node: each reports its own view of the whole cluster.
groups:
  - name: paceline
    rules:
      - alert: PacelineDaemonDown
        expr: paceline_up == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          runbook: "/usr/share/doc/paceline/docs/alert-rules.md#pacelinedaemondown"
          summary: "pacelined on {{ $labels.instance }} does not reply"
          description: "Run: systemctl status pacelined"
      - alert: PacelineNoQuorum
        expr: max by (job) (paceline_quorate) == 0
        for: 15s
        labels: { severity: critical }
        annotations:
          runbook: "/usr/share/doc/paceline/docs/alert-rules.md#pacelinenoquorum"
          summary: "No partition of the cluster has quorum"
          description: "No resources are started. Run: paceline quorum status"
      - alert: PacelineResourceDown
        expr: max by (job, resource) (paceline_resource_instances) == 0 and max by (job, resource) (paceline_resource_managed) == 1 unless max by (job, resource) (paceline_resource_disabled) == 1
        for: 30s
        labels: { severity: critical }
        annotations:
          runbook: "/usr/share/doc/paceline/docs/alert-rules.md#pacelineresourcedown"
          summary: "Resource {{ $labels.resource }} is not running"
          description: "Run: paceline explain {{ $labels.resource }}"
      - alert: PacelineFencingFails
        expr: max by (job, node) (paceline_node_fencing_failures) > 0
        labels: { severity: critical }
        annotations:
          runbook: "/usr/share/doc/paceline/docs/alert-rules.md#pacelinefencingfails"
          summary: "Fencing of {{ $labels.node }} failed"
          description: "Its resources do not fail over until the node is fenced. Run: paceline status"
      - alert: PacelineFenceDeviceFails
        expr: max by (job, device) (paceline_fencing_device_failing) == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          runbook: "/usr/share/doc/paceline/docs/alert-rules.md#pacelinefencedevicefails"
          summary: "Checks of fence device {{ $labels.device }} fail"
          description: "Run: paceline fencing status"
      - alert: PacelineNodeAway
        expr: max by (job, node) (paceline_node_state{state=~"offline|unclean|not seen"}) == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          runbook: "/usr/share/doc/paceline/docs/alert-rules.md#pacelinenodeaway"
          summary: "Node {{ $labels.node }} is offline or lost"
      - alert: PacelineRisk
        expr: max by (job, kind, subject) (paceline_risk) == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          runbook: "/usr/share/doc/paceline/docs/alert-rules.md#pacelinerisk"
          summary: "Risk for the cluster: {{ $labels.kind }} {{ $labels.subject }}"
          description: "Run: paceline status. The page risks.md in the same directory explains each kind."
      - alert: PacelineUnmanagedResourceDown
        expr: max by (job, resource) (paceline_resource_instances) == 0 and max by (job, resource) (paceline_resource_managed) == 0 unless max by (job, resource) (paceline_resource_disabled) == 1
        for: 5m
        labels: { severity: critical }
        annotations:
          runbook: "/usr/share/doc/paceline/docs/alert-rules.md#pacelineunmanagedresourcedown"
          summary: "Resource {{ $labels.resource }} is not running, and the cluster does not manage it"
          description: "Run: paceline resource manage {{ $labels.resource }}"
