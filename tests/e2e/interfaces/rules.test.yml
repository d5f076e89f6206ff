# Tests of the alert rules, for `promtool test rules`.
rule_files: [../../../packaging/prometheus/paceline.rules.yml]
tests:
  - name: the problems that a stopped daemon has last had do not fire
    interval: 1m
    input_series:
      - { series: 'up{job="shop",instance="alpha"}', values: 1x30 }
      - { series: 'paceline_up{job="shop",instance="alpha"}', values: 1x30 }
      - { series: 'paceline_up{job="shop",instance="beta"}', values: 1x9 0x20 }
      - { series: 'paceline_problem{job="shop",instance="beta",severity="critical"}', values: 1x9 0x20 }
      - { series: 'paceline_problem{job="shop",instance="beta",severity="warning"}', values: 1x9 0x20 }
      - { series: 'paceline_problem{job="shop",instance="beta",kind="node",handling="planned"}', values: 1x9 0x20 }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - { labels: '{alertname="PacelineCritical"}', value: 1 }
          - { labels: '{alertname="PacelineWarning"}', value: 1 }
          - { labels: '{alertname="PacelinePlannedWork"}', value: 1 }
      - expr: count by (alertname) (ALERTS)
        eval_time: 25m
        exp_samples: [{ labels: '{alertname="PacelineDaemonDown"}', value: 1 }]
  - name: a cluster whose hosts are all down fires until one returns, and other jobs do not
    interval: 1m
    input_series:
      - { series: 'up{job="printer",instance="hall"}', values: 0x3100 }
      - { series: 'up{job="shop",instance="alpha"}', values: 1x4 0x2999 1x90 }
      - { series: 'paceline_up{job="shop",instance="alpha"}', values: 1x4 stale _x2999 1x90 }
    promql_expr_test:
      - { expr: ALERTS, eval_time: 4m, exp_samples: [] }
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 7m
        exp_samples: &silent [{ labels: '{alertname="PacelineSilent", job="shop"}', value: 1 }]
      - { expr: 'count by (alertname, job) (ALERTS{alertstate="firing"})', eval_time: 2d, exp_samples: *silent }
      - { expr: ALERTS, eval_time: 51h, exp_samples: [] }
