# Alert rules for Prometheus. Load them with rule_files; each server is a target of the job "registry" at /nacos/actuator/prometheus.
# For details and remedies, run `bin/registry status`.
groups:
  - name: registry
    rules:
      - alert: RegistryDown
        expr: up{job="registry"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not answer scrapes"
      - alert: RegistryAbsent
        expr: absent(up{job="registry"})
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Prometheus has no target in the job registry"
      - alert: RegistryNoMajority
        expr: registry_problems{kind="no-majority"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not hear from a majority of the members; the command status says what still works"
      - alert: RegistryChangesRefused
        expr: registry_problems{kind="changes-refused"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot write its Raft log: the disk is full or failing"
      - alert: RegistrySlowDisk
        # It waits for longer than the window, so that one slow moment, such as a start, does not count.
        expr: rate(registry_raft_sync_seconds_sum[5m]) / rate(registry_raft_sync_seconds_count[5m]) > 0.1
        for: 6m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} needs {{ $value | humanizeDuration }} for a sync on average: persistent writes may be slow or fail"
      - alert: RegistryStateStale
        expr: registry_problems{kind="state-stale"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not follow the Raft log: its configuration and accounts may be out of date"
      - alert: RegistryOtherCluster
        expr: registry_problems{kind="other-cluster"} > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} meets a server of another cluster with the same name: clients may get different data"
      - alert: RegistryBackup
        expr: registry_problems{kind="backup"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The scheduled backups of {{ $labels.instance }} fail or are overdue"
      - alert: RegistryLoginSourceDown
        expr: min_over_time(registry_access_source_up[2m]) == 0
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} keeps failing to reach its {{ $labels.source }} login source: applications that use it may not start"
      - alert: RegistryNotServing
        expr: registry_ready == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is not accepting clients"
      - alert: RegistryServiceDown
        expr: max without (instance, pod) (registry_service_down) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.service_name }} ({{ $labels.namespace_id }}, {{ $labels.group_name }}) has subscribers and no serving instance"
      - alert: RegistryManyServicesDown
        expr: >-
          max without (instance, pod) (registry_services_down
          - (count without (namespace_id, group_name, service_name) (registry_service_down) or registry_services_down * 0)) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} unnamed services have subscribers and no serving instance; at most 100 are named, if Prometheus may discover them"
      - alert: RegistryInstanceSick
        # A series begins when its instance has been sick for a minute.
        expr: max without (instance, pod) (registry_instance_sick{all_sick="false"}) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.address }} of {{ $labels.service_name }} ({{ $labels.namespace_id }}, {{ $labels.group_name }}) is sick, according to the {{ $labels.source }}: {{ $labels.cause }}"
      - alert: RegistryAllInstancesSick
        expr: max without (instance, pod) (registry_instance_sick{all_sick="true"}) > 0
        labels: {severity: critical}
        annotations:
          summary: "All instances of {{ $labels.service_name }} ({{ $labels.namespace_id }}, {{ $labels.group_name }}) are sick and still get calls; {{ $labels.address }}, according to the {{ $labels.source }}: {{ $labels.cause }}"
      - alert: RegistryManyInstancesSick
        expr: >-
          max without (instance, pod) (registry_instances_sick
          - (count without (namespace_id, group_name, service_name, address, source, cause, all_sick) (registry_instance_sick) or registry_instances_sick * 0)) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} unnamed instances are sick; at most 10 of a service and 100 in all are named, if Prometheus may discover them"
      - alert: RegistryServiceUnhealthy
        expr: max without (instance, pod) (registry_problem_severity{kind="unhealthy"}) >= 2
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A service has only unhealthy instances"
      - alert: RegistryMemberDown
        expr: registry_problems{kind="member-down"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot reach {{ $value }} other members"
      - alert: RegistryMembersDiffer
        expr: registry_problems{kind=~"members-differ|member-behind|records-set-aside"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} and another member list different instances ({{ $labels.kind }})"
      - alert: RegistryLossHeld
        # The records of Dubbo's consumers are retained too, but are no problem.
        expr: registry_loss_guard_held > 0 and max without (kind) (registry_problems{kind="loss-held"}) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} instances were lost at once and are still listed by {{ $labels.instance }}"
      - alert: RegistrySubscribersBehind
        expr: registry_problems{kind="subscriber-behind"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} subscribers of {{ $labels.instance }} may have stale lists"
      - alert: RegistryConfigLost
        expr: registry_problems{kind="config-lost"} > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} configuration entries exist only in the applications that listen at {{ $labels.instance }}"
      - alert: RegistryConfigRejected
        expr: registry_problems{kind="config-rejected"} > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Listeners of {{ $labels.instance }} reject, or probably fail to apply, {{ $value }} configuration entries"
      - alert: RegistryListTooLarge
        expr: registry_problems{kind="list-too-large"} > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The lists of {{ $value }} services are too large for subscribers of {{ $labels.instance }}, which get no changes"
      - alert: RegistryMirrorLink
        expr: registry_problems{kind="mirror-link"} > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The mirror of {{ $labels.instance }} cannot reach or read the other side: its copies will expire"
      - alert: RegistryMirrorDiffers
        expr: registry_problems{kind="mirror-differs"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} services have different instances on the two sides of the mirror"
      - alert: RegistrySwitchedOff
        expr: registry_problems{kind="switched-off"} > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "An operator has switched off pushes or health checks on {{ $labels.instance }}, or forced its status"
      - alert: RegistryHeapNearlyFull
        # The lowest use in ten minutes, so that garbage which a collection frees does not count.
        expr: >-
          min_over_time((sum without (id, area) (jvm_memory_used_bytes{job="registry",area="heap"}))[10m:15s])
          / registry_heap_max_bytes{job="registry"} > 0.85
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The heap of {{ $labels.instance }} stays over 85% full, and the member exits when it runs out; run the command status, or raise the heap"
      - alert: RegistryNearlyFull
        expr: max without (instance, pod) (registry_problem_severity{kind="capacity"}) >= 2
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "At least 80% of a limit is in use; the command status names the limit and the remedy"
      - alert: RegistryFull
        expr: max without (instance, pod) (registry_problem_severity{kind="capacity"}) >= 3
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "A limit is full, so writes are refused; the command status names the limit and the remedy"
      - alert: RegistryAtLimit
        expr: registry_problems{kind="at-limit"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} keeps running short of connections, threads, buffers or DNS lookups"
      - alert: RegistryCertificate
        expr: registry_problems{kind="certificate"} > 0
        labels: {severity: warning}
        annotations:
          summary: "The certificate of {{ $labels.instance }} expires within two weeks, or its replacement is unusable"
      - alert: RegistryGuessableSecret
        expr: registry_problems{kind="guessable-secret"} > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses a placeholder as a secret; the command status names the setting"
      - alert: RegistryClock
        expr: registry_problems{kind="clock"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The clocks of {{ $labels.instance }} and another member differ by seconds"
      - alert: RegistryOwnMistakes
        expr: registry_problems{kind="own-mistakes"} > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} had internal errors: please report them with its log"
      - alert: RegistryLogGaps
        expr: registry_problem_severity{kind="not-recorded"} >= 2
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has dropped lines of its log: what reads its output hangs or is too slow"
      - alert: RegistryBusy
        expr: rate(registry_loop_busy_seconds_total[5m]) > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is close to overload"
