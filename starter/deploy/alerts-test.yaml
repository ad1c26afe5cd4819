# Run with: promtool test rules alerts-test.yaml
# Each test has a PBFT cluster of the replicas a to d, and lists all alerts that fire.
rule_files: [alerts.yaml]
evaluation_interval: 1m
tests:
  - name: one replica of four is down
    interval: 1m
    input_series:
      - &up-a {series: 'up{job="quorate", instance="a"}', values: 1x20}
      - &up-b {series: 'up{job="quorate", instance="b"}', values: 1x20}
      - &up-c {series: 'up{job="quorate", instance="c"}', values: 1x20}
      - {series: 'up{job="quorate", instance="d"}', values: 0x20}
      - &ready-a {series: 'quorate_ready{job="quorate", instance="a"}', values: 1x20}
      - &ready-b {series: 'quorate_ready{job="quorate", instance="b"}', values: 1x20}
      - &ready-c {series: 'quorate_ready{job="quorate", instance="c"}', values: 1x20}
      - &quorum-a {series: 'quorate_quorum{job="quorate", instance="a"}', values: 3x20}
      - &quorum-b {series: 'quorate_quorum{job="quorate", instance="b"}', values: 3x20}
      - &quorum-c {series: 'quorate_quorum{job="quorate", instance="c"}', values: 3x20}
    promql_expr_test:
      - expr: &firing count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="QuorateReplicaDown", instance="d"}', value: 1}

  - name: a rolling restart raises nothing
    interval: 1m
    input_series:
      - {series: 'up{job="quorate", instance="a"}', values: 1 1 0 1x17}
      - {series: 'up{job="quorate", instance="b"}', values: 1 1 1 0 1x16}
      - {series: 'up{job="quorate", instance="c"}', values: 1 1 1 1 0 1x15}
      - &up-d {series: 'up{job="quorate", instance="d"}', values: 1x20}
      - {series: 'quorate_ready{job="quorate", instance="a"}', values: 1 1 stale 1x17}
      - {series: 'quorate_ready{job="quorate", instance="b"}', values: 1 1 1 stale 1x16}
      - {series: 'quorate_ready{job="quorate", instance="c"}', values: 1 1 1 1 stale 1x15}
      - &ready-d {series: 'quorate_ready{job="quorate", instance="d"}', values: 1x20}
      - *quorum-a
      - *quorum-b
      - *quorum-c
      - &quorum-d {series: 'quorate_quorum{job="quorate", instance="d"}', values: 3x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 4m
        exp_samples: []

  - name: all targets have vanished
    interval: 1m
    input_series:
      - {series: 'up{job="quorate", instance="a"}', values: 1x5 stale}
      - {series: 'quorate_ready{job="quorate", instance="a"}', values: 1x5 stale}
      - {series: 'quorate_quorum{job="quorate", instance="a"}', values: 1x5 stale}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="QuorateClusterUnavailable"}', value: 1}
          - {labels: '{alertname="QuorateReplicaDown"}', value: 1}
      - expr: *firing
        eval_time: 25h
        exp_samples:
          - {labels: '{alertname="QuorateClusterUnavailable"}', value: 1}

  - name: two of four are down
    interval: 1m
    input_series:
      - *up-a
      - *up-b
      - {series: 'up{job="quorate", instance="c"}', values: 0x20}
      - {series: 'up{job="quorate", instance="d"}', values: 0x20}
      - {series: 'quorate_ready{job="quorate", instance="a"}', values: 0x20}
      - {series: 'quorate_ready{job="quorate", instance="b"}', values: 0x20}
      - *quorum-a
      - *quorum-b
    promql_expr_test:
      - expr: *firing
        eval_time: 3m
        exp_samples:
          - {labels: '{alertname="QuorateClusterUnavailable"}', value: 1}
          - {labels: '{alertname="QuorateReplicaDown", instance="c"}', value: 1}
          - {labels: '{alertname="QuorateReplicaDown", instance="d"}', value: 1}

  - name: all are down
    interval: 1m
    input_series:
      - {series: 'up{job="quorate", instance="a"}', values: 0x20}
      - {series: 'up{job="quorate", instance="b"}', values: 0x20}
      - {series: 'up{job="quorate", instance="c"}', values: 0x20}
      - {series: 'up{job="quorate", instance="d"}', values: 0x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 1m
        exp_samples:
          - {labels: '{alertname="QuorateClusterUnavailable"}', value: 1}

  - name: a liar cannot hide a lost quorum
    interval: 1m
    input_series:
      - *up-a
      - *up-b
      - *up-c
      - *up-d
      - {series: 'quorate_ready{job="quorate", instance="a"}', values: 0x20}
      - {series: 'quorate_ready{job="quorate", instance="b"}', values: 0x20}
      - *ready-c
      - *ready-d
      - *quorum-a
      - *quorum-b
      - *quorum-c
      - {series: 'quorate_quorum{job="quorate", instance="d"}', values: 1x20}
      - {series: 'quorate_ready{job="quorate", instance="d", copy="1"}', values: 1x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="QuorateClusterUnavailable"}', value: 1}
          - {labels: '{alertname="QuorateReplicaNotReady", instance="a"}', value: 1}
          - {labels: '{alertname="QuorateReplicaNotReady", instance="b"}', value: 1}

  - name: a liar raises alerts only about itself
    interval: 1m
    input_series:
      - *up-a
      - *up-b
      - *up-c
      - *up-d
      - *ready-a
      - *ready-b
      - *ready-c
      - {series: 'quorate_ready{job="quorate", instance="d"}', values: 0x20}
      - *quorum-a
      - *quorum-b
      - *quorum-c
      - {series: 'quorate_quorum{job="quorate", instance="d"}', values: 99x20}
      - &replicas-a {series: 'quorate_replicas{job="quorate", instance="a"}', values: 4x20}
      - &replicas-b {series: 'quorate_replicas{job="quorate", instance="b"}', values: 4x20}
      - &replicas-c {series: 'quorate_replicas{job="quorate", instance="c"}', values: 4x20}
      - {series: 'quorate_replicas{job="quorate", instance="d"}', values: 99x20}
      - &tolerated-faults-a {series: 'quorate_tolerated_faults{job="quorate", instance="a"}', values: 1x20}
      - &tolerated-faults-b {series: 'quorate_tolerated_faults{job="quorate", instance="b"}', values: 1x20}
      - &tolerated-faults-c {series: 'quorate_tolerated_faults{job="quorate", instance="c"}', values: 1x20}
      - {series: 'quorate_tolerated_faults{job="quorate", instance="d"}', values: 0x20}
      - {series: 'quorate_working_peers{job="quorate", instance="a"}', values: 3x20}
      - {series: 'quorate_working_peers{job="quorate", instance="b"}', values: 3x20}
      - {series: 'quorate_working_peers{job="quorate", instance="c"}', values: 3x20}
      - {series: 'quorate_working_peers{job="quorate", instance="d"}', values: 0x20}
      - {series: 'quorate_faulty_replicas{job="quorate", instance="a"}', values: 0x20}
      - {series: 'quorate_faulty_replicas{job="quorate", instance="b"}', values: 0x20}
      - {series: 'quorate_faulty_replicas{job="quorate", instance="c"}', values: 0x20}
      - {series: 'quorate_faulty_replicas{job="quorate", instance="d"}', values: 3x20}
      - {series: 'quorate_checkpoint_stalls_total{job="quorate", instance="a"}', values: 0x20}
      - {series: 'quorate_checkpoint_stalls_total{job="quorate", instance="b"}', values: 0x20}
      - {series: 'quorate_checkpoint_stalls_total{job="quorate", instance="c"}', values: 0x20}
      - {series: 'quorate_checkpoint_stalls_total{job="quorate", instance="d"}', values: 0+1x20}
      - {series: 'quorate_faulty_replicas{job="quorate", instance="d", copy="1"}', values: 3x20}
      - {series: 'up{job="quorate", instance="d", copy="1"}', values: 1x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="QuorateReplicaNotReady", instance="d"}', value: 2}

  - name: two witnesses are believed
    interval: 1m
    input_series:
      - *up-a
      - *up-b
      - *up-c
      - *up-d
      - *ready-a
      - *ready-b
      - *ready-c
      - *ready-d
      - *quorum-a
      - *quorum-b
      - *quorum-c
      - *quorum-d
      - *replicas-a
      - *replicas-b
      - *replicas-c
      - {series: 'quorate_replicas{job="quorate", instance="d"}', values: 1x20}
      - *tolerated-faults-a
      - *tolerated-faults-b
      - *tolerated-faults-c
      - {series: 'quorate_tolerated_faults{job="quorate", instance="d"}', values: 99x20}
      - {series: 'quorate_working_peers{job="quorate", instance="a"}', values: 2x20}
      - {series: 'quorate_working_peers{job="quorate", instance="b"}', values: 2x20}
      - {series: 'quorate_working_peers{job="quorate", instance="c"}', values: 3x20}
      - {series: 'quorate_working_peers{job="quorate", instance="d"}', values: 3x20}
      - {series: 'quorate_faulty_replicas{job="quorate", instance="a"}', values: 1x20}
      - {series: 'quorate_faulty_replicas{job="quorate", instance="b"}', values: 1x20}
      - {series: 'quorate_faulty_replicas{job="quorate", instance="c"}', values: 0x20}
      - {series: 'quorate_faulty_replicas{job="quorate", instance="d"}', values: 0x20}
      - {series: 'quorate_checkpoint_stalls_total{job="quorate", instance="a"}', values: 0+1x20}
      - {series: 'quorate_checkpoint_stalls_total{job="quorate", instance="b"}', values: 0+1x20}
      - {series: 'quorate_checkpoint_stalls_total{job="quorate", instance="c"}', values: 0x20}
      - {series: 'quorate_checkpoint_stalls_total{job="quorate", instance="d"}', values: 0x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="QuorateClusterDegraded"}', value: 1}
          - {labels: '{alertname="QuorateFaultyReplica"}', value: 1}
          - {labels: '{alertname="QuorateCheckpointsStall"}', value: 1}

  - name: a firm's own replica sees one peer fail, and then another
    interval: 1m
    input_series:
      - *up-a
      - *quorum-a
      - *replicas-a
      - *tolerated-faults-a
      - {series: 'quorate_ready{job="quorate", instance="a"}', values: 1x17 0x2}
      - {series: 'quorate_working_peers{job="quorate", instance="a"}', values: 3x9 2x7 1x2}
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 17m
        exp_samples:
          - {labels: '{alertname="QuorateClusterDegraded"}', value: 1}
      - expr: *firing
        eval_time: 19m
        exp_samples:
          - {labels: '{alertname="QuorateClusterDegraded"}', value: 1}
          - {labels: '{alertname="QuorateClusterUnavailable"}', value: 1}

  - name: a firm's own replica catches up with a working cluster, which then stalls
    interval: 1m
    input_series:
      - *up-a
      - *quorum-a
      - *replicas-a
      - *tolerated-faults-a
      - {series: 'quorate_ready{job="quorate", instance="a"}', values: 0x20}
      - {series: 'quorate_working_peers{job="quorate", instance="a"}', values: 3x20}
      - {series: 'quorate_health{job="quorate", instance="a", state="catching-up"}', values: 1x9 0x10}
      - {series: 'quorate_health{job="quorate", instance="a", state="stalled"}', values: 0x9 1x10}
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples:
          - {labels: '{alertname="QuorateReplicaNotReady", instance="a"}', value: 1}
      - expr: *firing
        eval_time: 12m
        exp_samples:
          - {labels: '{alertname="QuorateReplicaNotReady", instance="a"}', value: 1}
          - {labels: '{alertname="QuorateClusterUnavailable"}', value: 1}

  - name: a firm's own replica is witness enough
    interval: 1m
    input_series:
      - *up-a
      - *quorum-a
      - *replicas-a
      - *tolerated-faults-a
      - *ready-a
      - {series: 'quorate_faulty_replicas{job="quorate", instance="a"}', values: 1x20}
      - {series: 'quorate_checkpoint_stalls_total{job="quorate", instance="a"}', values: 0+1x20}
      - {series: 'quorate_primaries_rotating{job="quorate", instance="a"}', values: 1x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="QuorateFaultyReplica"}', value: 1}
          - {labels: '{alertname="QuorateCheckpointsStall"}', value: 1}
          - {labels: '{alertname="QuoratePrimaryKeepsChanging"}', value: 1}

  - name: one of a firm's two replicas is down
    interval: 1m
    input_series:
      - *up-a
      - *quorum-a
      - *replicas-a
      - *tolerated-faults-a
      - *ready-a
      - {series: 'quorate_working_peers{job="quorate", instance="a"}', values: 2x20}
      - {series: 'up{job="quorate", instance="b"}', values: 0x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="QuorateClusterDegraded"}', value: 1}
          - {labels: '{alertname="QuorateReplicaDown", instance="b"}', value: 1}

  - name: the only replica that answers cannot vouch for three that are down
    interval: 1m
    input_series:
      - *up-a
      - *quorum-a
      - *replicas-a
      - *tolerated-faults-a
      - *ready-a
      - {series: 'up{job="quorate", instance="b"}', values: 0x20}
      - {series: 'up{job="quorate", instance="c"}', values: 0x20}
      - {series: 'up{job="quorate", instance="d"}', values: 0x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 1m
        exp_samples:
          - {labels: '{alertname="QuorateClusterUnavailable"}', value: 1}

  - name: two replicas see the primary change again and again
    interval: 1m
    input_series:
      - {series: 'quorate_replicas{job="quorate", instance="a"}', values: 4x30}
      - {series: 'quorate_tolerated_faults{job="quorate", instance="a"}', values: 1x30}
      - {series: 'quorate_replicas{job="quorate", instance="b"}', values: 4x30}
      - {series: 'quorate_tolerated_faults{job="quorate", instance="b"}', values: 1x30}
      - {series: 'quorate_replicas{job="quorate", instance="c"}', values: 4x30}
      - {series: 'quorate_tolerated_faults{job="quorate", instance="c"}', values: 1x30}
      - {series: 'quorate_view_changes_total{job="quorate", instance="a"}', values: 0+3x30}
      - {series: 'quorate_primaries_rotating{job="quorate", instance="b"}', values: 1x30}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", alertname="QuoratePrimaryKeepsChanging"})
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="QuoratePrimaryKeepsChanging"}', value: 1}

  - name: a few view changes and one liar raise nothing
    interval: 1m
    input_series:
      - {series: 'quorate_replicas{job="quorate", instance="a"}', values: 4x30}
      - {series: 'quorate_tolerated_faults{job="quorate", instance="a"}', values: 1x30}
      - {series: 'quorate_replicas{job="quorate", instance="b"}', values: 4x30}
      - {series: 'quorate_tolerated_faults{job="quorate", instance="b"}', values: 1x30}
      - {series: 'quorate_replicas{job="quorate", instance="c"}', values: 4x30}
      - {series: 'quorate_tolerated_faults{job="quorate", instance="c"}', values: 1x30}
      - {series: 'quorate_view_changes_total{job="quorate", instance="a"}', values: 0+1x30}
      - {series: 'quorate_view_changes_total{job="quorate", instance="b"}', values: 0+1x30}
      - {series: 'quorate_view_changes_total{job="quorate", instance="c"}', values: 0+99x30}
      - {series: 'quorate_primaries_rotating{job="quorate", instance="c"}', values: 1x30}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", alertname="QuoratePrimaryKeepsChanging"})
        eval_time: 25m
        exp_samples: []

  - name: a replica reports its own trouble
    interval: 1m
    input_series:
      - *up-a
      - *up-b
      - *up-c
      - *up-d
      - *ready-a
      - *ready-b
      - *ready-c
      - *ready-d
      - *quorum-a
      - *quorum-b
      - *quorum-c
      - *quorum-d
      - {series: 'quorate_divergences_total{job="quorate", instance="a"}', values: 0x20}
      - {series: 'quorate_divergences_total{job="quorate", instance="b"}', values: 0 0 1x18}
      - {series: 'quorate_map_damages_total{job="quorate", instance="a"}', values: 0x20}
      - {series: 'quorate_map_damages_total{job="quorate", instance="c"}', values: 0 0 1x18}
      - {series: 'quorate_map_damages_total{job="quorate", instance="d"}', values: 1x20}
      - {series: 'quorate_health{job="quorate", instance="a", state="blocked"}', values: 1 1 1 1 1 1 1 1 1 1 0}
      - {series: 'quorate_health{job="quorate", instance="a", state="hung"}', values: 0 0 0 0 0 0 0 0 0 0 1}
    promql_expr_test:
      - expr: *firing
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="QuorateReplicaBlocked", instance="a"}', value: 1}
          - {labels: '{alertname="QuorateReplicaDiverged", instance="b"}', value: 1}
          - {labels: '{alertname="QuorateMapDamaged", instance="c"}', value: 1}
          - {labels: '{alertname="QuorateMapDamaged", instance="d"}', value: 1}

  - name: a disk fills up
    interval: 5m
    input_series:
      - {series: 'quorate_disk_free_bytes{job="quorate", instance="a"}', values: 900x8}
      - {series: 'quorate_disk_free_bytes{job="quorate", instance="b"}', values: 900 500x7}
      - {series: 'quorate_disk_needed_bytes{job="quorate", instance="a"}', values: 300x8}
      - {series: 'quorate_disk_needed_bytes{job="quorate", instance="b"}', values: 300x8}
      - {series: 'quorate_map_released_trees{job="quorate", instance="a"}', values: 2 2 2 0 2 2 2 2 2}
      - {series: 'quorate_map_released_trees{job="quorate", instance="b"}', values: 2x8}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing", instance!=""})
        eval_time: 40m
        exp_samples:
          - {labels: '{alertname="QuorateDiskLow", instance="b"}', value: 1}
          - {labels: '{alertname="QuorateGarbageWaits", instance="b"}', value: 1}

  - name: a link stays full
    interval: 1m
    input_series:
      - {series: 'quorate_link_busy_ratio{job="quorate", instance="a"}', values: 0.5x14 1x5}
      - {series: 'quorate_link_busy_ratio{job="quorate", instance="b"}', values: 0.9x14 0.2 0.9x4}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing", instance!=""})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="QuorateLinkFull", instance="b"}', value: 1}

  - name: a clock drifts
    interval: 5m
    input_series:
      - {series: 'quorate_clock_offset_seconds{job="quorate", instance="a"}', values: 0.9x3}
      - {series: 'quorate_clock_offset_seconds{job="quorate", instance="b"}', values: 0 -1.1x2}
      - {series: 'quorate_clock_tolerance_seconds{job="quorate", instance="a"}', values: 10x3}
      - {series: 'quorate_clock_tolerance_seconds{job="quorate", instance="b"}', values: 10x3}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing", instance!=""})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="QuorateClockDrifts", instance="b"}', value: 1}

  - name: clients spend the budget of the TPMs
    interval: 1m
    input_series:
      - {series: 'quorate_usig_budget_uis{job="quorate", instance="a"}', values: 2500x5}
      - {series: 'quorate_usig_budget_uis{job="quorate", instance="b"}', values: 5000 2499x4}
      - {series: 'quorate_usig_budget_uis{job="quorate", instance="c"}', values: 5000 0x4}
      - {series: 'quorate_usig_budget_uis{job="quorate", instance="d"}', values: NaN NaN NaN NaN NaN NaN}
      - {series: 'quorate_usig_burst_uis{job="quorate", instance="a"}', values: 5000x5}
      - {series: 'quorate_usig_burst_uis{job="quorate", instance="b"}', values: 5000x5}
      - {series: 'quorate_usig_burst_uis{job="quorate", instance="c"}', values: 5000x5}
      - {series: 'quorate_usig_burst_uis{job="quorate", instance="d"}', values: NaN NaN NaN NaN NaN NaN}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing", instance!=""})
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="QuorateUsigBudgetLow", instance="b"}', value: 1}
          - {labels: '{alertname="QuorateUsigBudgetLow", instance="c"}', value: 1}
          - {labels: '{alertname="QuorateUsigBudgetSpent", instance="c"}', value: 1}

  - name: a quota fills, a timer fails, and a pause is forgotten
    interval: 5m
    input_series:
      - {series: 'quorate_quota_used_ratio{job="quorate", instance="a", limit="journalMib"}', values: 0.7x14}
      - {series: 'quorate_quota_used_ratio{job="quorate", instance="b", limit="journalMib"}', values: 0.8x14}
      - {series: 'quorate_timers_failed_total{job="quorate", instance="a"}', values: 3x14}
      - {series: 'quorate_timers_failed_total{job="quorate", instance="b"}', values: 3x10 4x3}
      - {series: 'quorate_timers_paused{job="quorate", instance="a"}', values: 0x10 1x3}
      - {series: 'quorate_timers_paused{job="quorate", instance="b"}', values: 1x14}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing", instance!=""})
        eval_time: 70m
        exp_samples:
          - {labels: '{alertname="QuorateQuotaLow", instance="b"}', value: 1}
          - {labels: '{alertname="QuorateTimerFailed", instance="b"}', value: 1}
          - {labels: '{alertname="QuorateTimersPaused", instance="b"}', value: 1}

  - name: a gateway is not taken for a cluster
    interval: 1m
    input_series:
      - *up-a
      - *up-b
      - *up-c
      - *ready-a
      - *ready-b
      - *ready-c
      - *quorum-a
      - *quorum-b
      - *quorum-c
      - {series: 'up{job="quorate-gateway", instance="g"}', values: 1x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 10m
        exp_samples: []

  - name: a quota is on course to fill
    interval: 1m
    input_series:
      - {series: 'quorate_quota_remaining_seconds{job="quorate", instance="a", limit="journalMib"}', values: 7200x20}
      - {series: 'quorate_quota_remaining_seconds{job="quorate", instance="b", limit="journalMib"}', values: Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf Inf}
      - {series: 'quorate_quota_remaining_seconds{job="quorate", instance="c", limit="journalMib"}', values: 7200x20}
      - {series: 'quorate_requests_executed_total{job="quorate", instance="a"}', values: 0+60x20}
      - {series: 'quorate_requests_executed_total{job="quorate", instance="b"}', values: 0+60x20}
      - {series: 'quorate_requests_executed_total{job="quorate", instance="c"}', values: 9x20}
      - *up-a
      - *up-b
      - *up-c
      - *ready-a
      - *ready-b
      - *ready-c
      - *quorum-a
      - *quorum-b
      - *quorum-c
    promql_expr_test:
      - expr: *firing
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="QuorateQuotaWillBeFull", instance="a"}', value: 1}
