# Alerts for Prometheus about Tickmesh servers. docs/operations/monitoring.md says how to scrape their metrics.
# `severity: page` means that players are affected now, and `ticket` that somebody should look within days.
groups:
  - name: tickmesh
    rules:
      - alert: TickmeshDown
        expr: up{job=~"tickmesh.*"} == 0
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} answers no requests for metrics."
          action: Look whether the process runs, and at the end of its log. If it runs, check address and metrics token.

      - alert: TickmeshRestarts
        expr: changes(process_start_time_seconds{job=~"tickmesh.*"}[15m]) > 2
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} started {{ $value }} times in 15 minutes."
          action: The lines of its log before each start say why it ended. Look for the kernel's out-of-memory killer, too.

      - alert: TickmeshNotReady
        expr: tickmesh_ready == 0
        for: 2m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} is not ready, so load balancers send new players elsewhere."
          action: Ask for /readyz with the metrics token. It says why.

      - alert: TickmeshErrors
        expr: sum without (level) (increase(tickmesh_log_lines_total{level="error"}[5m])) > 0
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} logged errors."
          action: Read the lines with "level":"error". Each says what to do.

      - alert: TickmeshRoomsHeld
        # No `for`, because a hold lasts only three minutes.
        expr: tickmesh_rooms_held > 0
        labels: { severity: page }
        annotations:
          summary: "{{ $value }} rooms of {{ $labels.instance }} keep failing since a deploy, and wait at most 3 minutes for a rollback."
          action: Roll back now, and the matches continue. The lines "room-failed" of its log have the error.

      - alert: TickmeshReleaseFailing
        expr: tickmesh_release_failing == 1
        labels: { severity: page }
        annotations:
          summary: "Most rooms of {{ $labels.instance }} have kept failing since a deploy."
          action: Stop the rollout, and roll back. The lines "room-failed", "hook-failed" and "step-failed" of its log have the error.

      - alert: TickmeshRoomsFailing
        expr: increase(tickmesh_room_failures_total[5m]) > 0
        labels: { severity: ticket }
        annotations:
          summary: "The game's code failed {{ $value | humanize }} times on {{ $labels.instance }} in 5 minutes."
          action: Read the lines of its log whose event ends in "-failed". They have the stack, and say whether the call was undone, or the match resumed or ended.

      - alert: TickmeshMemoryFull
        # A full server opens a room whenever one has ended, so the gauge flaps.
        expr: avg_over_time(tickmesh_memory_full[5m]) > 0.5
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} refuses new rooms, because its memory is full."
          action: Add memory or servers. If it has few rooms, look for a leak, and for other programs.

      - alert: TickmeshMemoryLow
        expr: tickmesh_memory_used_bytes / tickmesh_memory_limit_bytes > 0.92
        for: 2m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its memory, and may be killed."
          action: Add memory, or lower maxMemoryShare. Look for rooms that keep growing, and for other programs.

      - alert: TickmeshMatchesWaiting
        expr: tickmesh_rooms_waiting > 0
        for: 30s
        labels: { severity: page }
        annotations:
          summary: "{{ $value }} matches wait for memory on {{ $labels.instance }}."
          action: They resume as other matches end. To resume them sooner, give the server more memory.

      - alert: TickmeshDiskLow
        expr: min without (use) (tickmesh_disk_free_bytes / tickmesh_disk_size_bytes) < 0.15
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "Only {{ $value | humanizePercentage }} of a disk of {{ $labels.instance }} is free."
          action: Enlarge the disk, or delete old recordings. On a full disk, saves and journals fail.

      - alert: TickmeshOverloaded
        expr: sum without (level) (tickmesh_rooms_overload{level="3"}) > 0
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "{{ $value }} rooms of {{ $labels.instance }} are overloaded, so their players see jerks."
          action: Look for other programs that take its CPU. Else add servers, or lower maxRooms.

      - alert: TickmeshTicksLate
        # Half a tick at 30 ticks a second.
        expr: histogram_quantile(0.99, rate(tickmesh_tick_lateness_seconds_bucket[5m])) > 0.016
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "One tick in 100 of {{ $labels.instance }} begins more than {{ $value | humanizeDuration }} late."
          action: Compare with nodejs_eventloop_lag_max_seconds. Look for a CPU limit, for long functions of the rules, and for other programs.

      - alert: TickmeshTicksSkipped
        expr: increase(tickmesh_ticks_skipped_total[5m]) > 0
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} stood still, and its played rooms fell behind by {{ $value | humanize }} ticks."
          action: Look for a CPU limit, swapping, a live migration of the virtual machine, or a function of the rules that takes too long.

      - alert: TickmeshEmptyRoomsSlow
        # Rooms with players run first, so they may still be well. But the process has no time to spare.
        expr: rate(tickmesh_empty_ticks_skipped_total[2m]) > 1
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "Empty rooms of {{ $labels.instance }} lose ticks, so their timers run late, and they end later."
          action: Let empty rooms end sooner, let nothing move in them, or add servers.

      - alert: TickmeshStalls
        # Also without rooms. One pause, such as a live migration, is no reason to look.
        expr: increase(tickmesh_stalls_total[5m]) > 5
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} stood still {{ $value | humanize }} times in 5 minutes, for half a second or longer."
          action: The lines "stalled" and "cluster-stalled" of its log say whether its own work or the system was the cause.

      - alert: TickmeshFramesSkipped
        expr: rate(tickmesh_frames_skipped_total[5m]) > 0.1 * rate(tickmesh_frames_sent_total[5m]) and rate(tickmesh_frames_skipped_total[5m]) > 1
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "Players of {{ $labels.instance }} miss snapshots, because their connections are full."
          action: Check whether the network of the server, or of the proxy before it, is full.

      - alert: TickmeshConnectionsRefused
        # All reasons together, because one flood hits several limits.
        expr: sum without (reason) (increase(tickmesh_handshakes_refused_total[5m])) > 20
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} refused {{ $value | humanize }} connections or requests."
          action: Its log says why. If a limit refused a proxy ("connection-refused"), set trustedProxies. If the server refused your page ("origin-refused"), set origins.

      - alert: TickmeshPlayersDropped
        # These codes are no fault: phones that sleep get TIMED_OUT, and pages with an old build SCHEMA_MISMATCH.
        expr: sum without (code) (increase(tickmesh_peers_dropped_total{code!~"TIMED_OUT|SCHEMA_MISMATCH|RESUME_REFUSED|NOT_READY|ROOM_FULL|ROOM_CLOSED|ROOM_NOT_FOUND|SERVER_STOPPING"}[10m])) > 20
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} dropped {{ $value | humanize }} clients that broke a rule or a limit."
          action: The lines "peer-dropped" of its log say what they did. docs/manual/limits.md lists the limits.

      - alert: TickmeshNoLease
        # 0: it never had one.
        expr: tickmesh_cluster_lease_seconds <= 0
        for: 30s
        labels: { severity: page }
        annotations:
          summary: "The shard {{ $labels.instance }} is not in touch with the cluster, so no matches run on it."
          action: The line "cluster-waiting" of its log says why, and what to do.

      - alert: TickmeshOtherKey
        expr: increase(tickmesh_cluster_undecryptable_total[10m]) > 5
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} gets messages at its cluster port that its key does not decrypt."
          action: The line "cluster-other-key" of its log names the sender. Give it the same key file if it is a shard, else close the port to it.

      - alert: TickmeshShardLost
        expr: max by (job) (tickmesh_cluster_members) < max by (job) (max_over_time(tickmesh_cluster_members[1h]))
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: "The cluster has {{ $value }} shards, fewer than in the last hour."
          action: Start the lost shard again. Two shards survive no loss, unless they have an --authority.

      - alert: TickmeshZoneCritical
        # A cluster on one machine is meant to depend on it.
        expr: max by (job) (tickmesh_cluster_zones_critical) > 0 and max by (job) (tickmesh_cluster_zones) > 1
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: "The loss of one zone or machine would stop the cluster."
          action: Run shards in at least three zones. The line "cluster-zone-critical" of the log names the zone.

      - alert: TickmeshAuthority
        expr: tickmesh_cluster_authority_can_vote == 0
        for: 2m
        labels: { severity: ticket }
        annotations:
          summary: "The authority of {{ $labels.instance }} is away or cannot vote. Matches continue, but a cluster of two cannot fail over."
          action: Ask for the shard's /readyz with the metrics token. It says why. All shards need the same --authority.

      - alert: TickmeshClusterSplit
        expr: max by (job) (tickmesh_cluster_members) > min by (job) (tickmesh_cluster_members > 0)
        for: 2m
        labels: { severity: page }
        annotations:
          summary: "The shards disagree on how many they are."
          action: Compare the dashboards. Two clusters run if two shards have --found alone.

      - alert: TickmeshRoomsUnsafe
        expr: tickmesh_cluster_rooms_unsafe > 0 and tickmesh_cluster_members > 1
        for: 2m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $value }} rooms of {{ $labels.instance }} would be lost with it, because no other shard has a copy."
          action: Look for full or stopping shards, and for --standby 0.

      - alert: TickmeshStandbyBehind
        expr: tickmesh_cluster_standby_lag_seconds > 1
        for: 1m
        labels: { severity: ticket }
        annotations:
          summary: "Copies of rooms of {{ $labels.instance }} are {{ $value | humanizeDuration }} behind."
          action: Check the network between the shards, and the CPU of the others.

      - alert: TickmeshDisk
        expr: tickmesh_cluster_unsaved_seconds > 0 or tickmesh_cluster_rooms_unsaved > 0 or tickmesh_rooms_unsaved > 0
        for: 1m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} cannot write to its disk. Matches wait for it, or would not survive a restart."
          action: Free space under --data-dir and --matches-dir, or fix their rights.

      - alert: TickmeshDatabase
        expr: tickmesh_database_away_seconds > 0
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "The database of {{ $labels.instance }} is away. Matches continue, but nothing is saved, and players cannot join."
          action: Ask for /readyz with the metrics token. It says why. Do not restart the server, or it loses what is not saved.

      # Each server reports the outbox of the whole database, so take the max of the effect metrics, not their sum.
      - alert: TickmeshEffectsStuck
        # All servers of a database report its outbox, so this fires once for each place.
        expr: max by (job, place) (tickmesh_effects_oldest_seconds) > 300
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "An effect has waited for {{ $value | humanizeDuration }} in the {{ $labels.place }}, so a payout or write has not reached your backend."
          action: The lines "effect-failed" of the log and "tickmesh effects list" have the error. See docs/operations/pending-effects.md.

      - alert: TickmeshEffectsParked
        expr: max by (job) (tickmesh_effects_parked) > 0
        labels: { severity: ticket }
        annotations:
          summary: "{{ $value }} effects are parked, and wait for an operator."
          action: Find them with "tickmesh effects list". Deploy a fix and run "tickmesh effects retry ID", or drop them.

      - alert: TickmeshCertificate
        # Lower this for certificates that last only days.
        expr: tickmesh_certificate_left_seconds < 7 * 86400
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: "The TLS certificate of {{ $labels.instance }} has less than a week left."
          action: Renew its files, which needs no restart. If they are new already, look for the event certificate-unusable in the log.
