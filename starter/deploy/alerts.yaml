# Alerting rules for Prometheus. Scrape each cluster as one job whose name begins with "quorate".
# A job with "gateway" in its name is not taken for replicas.
# Check them with: promtool test rules alerts-test.yaml
#
# The rules work with any number of a cluster's replicas, even one, because each replica reports on its peers.
# Up to f replicas may export anything. So a rule about the cluster counts each instance once, takes the median of what the
# replicas say, and needs more than f witnesses. If you scrape at least 2f+1, a Byzantine one can raise alerts only about itself.
groups:
  - name: quorate
    rules:
      # f+1, or all replicas that answer if those are fewer.
      - record: quorate:witnesses
        expr: |
          count by (job) (up == 1) <= quantile by (job) (0.5, max by (job, instance) (quorate_tolerated_faults))
          or quantile by (job) (0.5, max by (job, instance) (quorate_tolerated_faults)) + 1

      # 1 if a replica is ready, or has trouble of its own while a quorum of its peers works.
      - record: quorate:sees_quorum
        expr: |
          max by (job, instance) (
            quorate_ready
            or quorate_health{state=~"catching-up|rejoining|repairing|wrong-clock|no-signer"} and on (job, instance) quorate_working_peers >= quorate_quorum
          ) == bool 1

      # The cluster

      - alert: QuorateClusterUnavailable
        # With service discovery, a target that is gone has no series at all.
        expr: |
          (group by (job) (max_over_time(up{job=~"quorate.*", job!~".*gateway.*"}[1d])) or absent_over_time(up{job=~"quorate.*", job!~".*gateway.*"}[1d]))
            unless quantile by (job) (0.5, max by (job, instance) (quorate:sees_quorum)) == 1
          or count by (job) (group by (job, instance) (up) unless on (job, instance) quorate_ready == 1)
            > quantile by (job) (0.5, max by (job, instance) (quorate_replicas - quorate_quorum))
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }} serves no requests, or none of the scraped replicas can tell"
          description: "Run the status command, and bring back the replicas that are not ready. Do not stop any others."

      - alert: QuorateClusterDegraded
        expr: |
          count by (job) (
            min by (job, instance) (quorate_working_peers)
              < on (job) group_left () (quantile by (job) (0.5, max by (job, instance) (quorate_replicas)) - 1)
          ) >= clamp_max(quorate:witnesses, 2)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A replica or a link of {{ $labels.job }} does not work, so it tolerates fewer faults"
          description: "The status command names the peer. Check its machine and its network."

      - alert: QuorateFaultyReplica
        expr: |
          count by (job) (max by (job, instance) (quorate_faulty_replicas) > 0) >= quorate:witnesses
        labels: {severity: critical}
        annotations:
          summary: "A replica of {{ $labels.job }} was detected misbehaving"
          description: "The status command names it. Unless the service is nondeterministic, replace that replica."

      - alert: QuorateCheckpointsStall
        expr: |
          count by (job) (max by (job, instance) (increase(quorate_checkpoint_stalls_total[10m])) > 0) >= quorate:witnesses
        labels: {severity: critical}
        annotations:
          summary: "Checkpoints of {{ $labels.job }} are not becoming stable"
          description: "Too many replicas are missing or have different states. Their logs say how many agree."

      - alert: QuoratePrimaryKeepsChanging
        # Trials and a rolling restart replace each replica at most once or twice.
        expr: |
          count by (job) (
            max by (job, instance) (increase(quorate_view_changes_total[10m]))
              > on (job) group_left () (3 * quantile by (job) (0.5, max by (job, instance) (quorate_replicas)))
            or max by (job, instance) (avg_over_time(quorate_primaries_rotating[10m])) > 0.8
          ) >= quorate:witnesses
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The primary of {{ $labels.job }} keeps changing"
          description: "The replicas' logs give the reason. If clients complain under every primary, reduce the load or raise clientRetryMillis."

      # Each replica

      - alert: QuorateReplicaDown
        # A pod that has no address, such as a pending one, is no target.
        expr: |
          up{job=~"quorate.*", job!~".*gateway.*"} == 0
          or group by (job) (max_over_time(up{job=~"quorate.*", job!~".*gateway.*"}[1d])) unless group by (job) (up)
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ or $labels.instance $labels.job }} does not answer"
          description: "Read the end of its log, and start it again."

      - alert: QuorateReplicaNotReady
        expr: up{job=~"quorate.*", job!~".*gateway.*"} == 1 unless on (job, instance) quorate_ready == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is running but not ready"
          description: "Its /ready page and its log give the reason."

      - alert: QuorateReplicaBlocked
        expr: max by (job, instance) (quorate_health{state=~"blocked|hung"}) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The disk or the service of {{ $labels.instance }} does not respond"
          description: "Check its disk, take a thread dump, and restart it."

      - alert: QuorateReplicaDiverged
        expr: max by (job, instance) (increase(quorate_divergences_total[1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: "The state of {{ $labels.instance }} differed from the quorum's in the past hour"
          description: "It repairs itself. Look for nondeterminism in the service, and check the machine."

      - alert: QuorateMapDamaged
        # A map may be found damaged before the first scrape, so any count within an hour of the start fires, too.
        expr: |
          max by (job, instance) (increase(quorate_map_damages_total[1h])) > 0
          or max by (job, instance) (quorate_map_damages_total > 0 unless quorate_map_damages_total offset 1h)
        labels: {severity: warning}
        annotations:
          summary: "The map of {{ $labels.instance }} was corrupt or missing in the past hour"
          description: "It repairs itself. Check its disk."

      - alert: QuorateClockDrifts
        expr: max by (job, instance) (abs(quorate_clock_offset_seconds) > quorate_clock_tolerance_seconds / 10)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The clock of {{ $labels.instance }} differs from its peers' clocks by over a tenth of maxClockSkewMillis"
          description: "Fix NTP on this machine. Beyond maxClockSkewMillis, the replica cannot vote."

      - alert: QuorateDiskLow
        expr: max by (job, instance) (quorate_disk_free_bytes < 2 * quorate_disk_needed_bytes)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} has less than twice the free space that it needs"
          description: "Free some space, or have clients delete data. The other replicas have the same data, so check them, too."

      - alert: QuorateLinkFull
        expr: max by (job, instance) (avg_over_time(quorate_link_busy_ratio[5m])) > 0.6
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "A link to {{ $labels.instance }} is over 60 % busy, so calls are delayed"
          description: "Its log names the sender. If other replicas name the same one, that uplink is full. Add bandwidth, or send less. If they name only the primary, the limit stripeBytes may help."

      - alert: QuorateGarbageWaits
        expr: max by (job, instance) (quorate_map_released_trees) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has been deleting old versions of its map for half an hour"
          description: "That is normal after a very large deletion. Otherwise its disk is too slow, and will fill up."

      - alert: QuorateQuotaLow
        expr: max by (job, instance) (quorate_quota_used_ratio) > 0.75
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} reports a quota that is 75 % full"
          description: "Its log names the client, and the limit that raises the quota. A full quota refuses calls."

      - alert: QuorateQuotaWillBeFull
        # An idle replica keeps its last forecast.
        expr: |
          min by (job, instance, limit) (quorate_quota_remaining_seconds) < +Inf
          and on (job, instance) rate(quorate_requests_executed_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} reports that a quota will be full in {{ $value | humanizeDuration }}"
          description: "Raise the limit {{ $labels.limit }}. The replica's log names the client. A full quota refuses calls."

      - alert: QuorateTimerFailed
        # Overdue timers may fail before the first scrape.
        expr: |
          max by (job, instance) (increase(quorate_timers_failed_total[1h])) > 0
          or max by (job, instance) (quorate_timers_failed_total > 0 unless quorate_timers_failed_total offset 1h)
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} reports a timer whose handler failed in the past hour"
          description: "Its log names the key. The timer is retried until you fix the handler or cancel it."

      - alert: QuorateTimersPaused
        expr: max by (job, instance) (quorate_timers_paused) == 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has fired no timers for an hour, because they are paused"
          description: "Raise the limit timersPerBatch to resume them."

      - alert: QuorateUsigBudgetLow
        expr: max by (job, instance) (quorate_usig_budget_uis < quorate_usig_burst_uis / 2)
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has used half of its TPM's write budget"
          description: "Clients send more than the chip can sustain. Find the client, raise the budget, or switch to PBFT."

      - alert: QuorateUsigBudgetSpent
        expr: max by (job, instance) (quorate_usig_budget_uis) <= 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has spent its TPM's write budget"
          description: "Requests wait for the refill, and time out. Stop or revoke the client, or raise the budget: reconfigurations still work."
