# For `promtool test rules`. A series has one value a minute.
rule_files: [../../../../docs/alerts.yml]
tests:
  - name: an outage is one alert for all members, which outlasts the restart of one and ends with the outage
    interval: 1m
    input_series:
      - series: registry_service_down{job="registry",instance="a",pod="a",namespace_id="prod",group_name="SHOP",service_name="orders"}
        values: 1 1 stale _ 1 stale
      - series: registry_service_down{job="registry",instance="b",pod="b",namespace_id="prod",group_name="SHOP",service_name="orders"}
        values: 1 1 1 1 1 stale
      - series: registry_service_down{job="registry",instance="b",pod="b",namespace_id="prod",group_name="SHOP",service_name="brief"}
        values: _ 1 stale
    alert_rule_test:
      - {alertname: RegistryServiceDown, eval_time: 0m}
      - alertname: RegistryServiceDown
        eval_time: 1m
        exp_alerts: &orders
          - exp_labels: {severity: critical, job: registry, namespace_id: prod, group_name: SHOP, service_name: orders}
            exp_annotations: {summary: "orders (prod, SHOP) has subscribers and no serving instance"}
      - {alertname: RegistryServiceDown, eval_time: 2m, exp_alerts: *orders}
      - {alertname: RegistryServiceDown, eval_time: 5m}

  - name: only the outages without a series of their own are counted
    interval: 1m
    input_series:
      - {series: 'registry_services_down{instance="a"}', values: 1x5 3x5}
      - {series: 'registry_service_down{instance="a",namespace_id="prod",group_name="SHOP",service_name="orders"}', values: 1x11}
    alert_rule_test:
      - {alertname: RegistryManyServicesDown, eval_time: 5m}
      - alertname: RegistryManyServicesDown
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: 2 unnamed services have subscribers and no serving instance; at most 100 are named, if Prometheus may discover them

  - name: a sick instance is one alert for all members, and those without a series are counted
    interval: 1m
    input_series:
      - series: registry_instance_sick{instance="a",namespace_id="prod",group_name="SHOP",service_name="orders",address="10.0.0.9:80",source="consumers",cause="status 500",all_sick="false"}
        values: 1x5
      - series: registry_instance_sick{instance="b",namespace_id="prod",group_name="SHOP",service_name="orders",address="10.0.0.9:80",source="consumers",cause="status 500",all_sick="false"}
        values: 1x5
      - series: registry_instance_sick{instance="a",namespace_id="prod",group_name="SHOP",service_name="stock",address="10.0.0.8:80",source="provider",cause="db",all_sick="true"}
        values: 1x5
      - {series: 'registry_instances_sick{instance="a"}', values: 2x2 7x3}
    alert_rule_test:
      - alertname: RegistryInstanceSick
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: warning, namespace_id: prod, group_name: SHOP, service_name: orders, address: "10.0.0.9:80", source: consumers, cause: status 500, all_sick: "false"}
            exp_annotations: {summary: "10.0.0.9:80 of orders (prod, SHOP) is sick, according to the consumers: status 500"}
      - alertname: RegistryAllInstancesSick
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: critical, namespace_id: prod, group_name: SHOP, service_name: stock, address: "10.0.0.8:80", source: provider, cause: db, all_sick: "true"}
            exp_annotations: {summary: "All instances of stock (prod, SHOP) are sick and still get calls; 10.0.0.8:80, according to the provider: db"}
      - {alertname: RegistryManyInstancesSick, eval_time: 2m}
      - alertname: RegistryManyInstancesSick
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: 5 unnamed instances are sick; at most 10 of a service and 100 in all are named, if Prometheus may discover them

  - name: a disk that stays slow is reported, also with few writes, but a slow start, one long sync and an idle disk are not
    interval: 1m
    input_series:
      - {series: 'registry_raft_sync_seconds_count{instance="slow"}', values: 0+1x20}
      - {series: 'registry_raft_sync_seconds_sum{instance="slow"}', values: 0+0.25x20}
      - {series: 'registry_raft_sync_seconds_count{instance="started"}', values: 0 5x19}
      - {series: 'registry_raft_sync_seconds_sum{instance="started"}', values: 0 10x19}
      - {series: 'registry_raft_sync_seconds_count{instance="once"}', values: 0+10x20}
      - {series: 'registry_raft_sync_seconds_sum{instance="once"}', values: 0+0.01x2 30+0.01x17}
      - {series: 'registry_raft_sync_seconds_count{instance="idle"}', values: 5x20}
      - {series: 'registry_raft_sync_seconds_sum{instance="idle"}', values: 10x20}
    alert_rule_test:
      - {alertname: RegistrySlowDisk, eval_time: 6m}
      - alertname: RegistrySlowDisk
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: warning, instance: slow}
            exp_annotations:
              summary: "The disk of slow needs 250ms for a sync on average: persistent writes may be slow or fail"
    promql_expr_test:
      - expr: count by (instance) (count_over_time(ALERTS{alertname="RegistrySlowDisk",alertstate="firing"}[20m]))
        eval_time: 20m
        exp_samples:
          - {labels: '{instance="slow"}', value: 1}

  - name: a limit is one warning for all members, and one critical alert as well once it is full
    interval: 1m
    input_series:
      - {series: 'registry_problem_severity{instance="a",pod="a",kind="capacity"}', values: 0x9 2x19 3x9}
      - {series: 'registry_problem_severity{instance="b",pod="b",kind="capacity"}', values: 0x9 2x29}
      - {series: 'up{job="registry"}', values: 1x39}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 9m}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 29m
        exp_samples: [{labels: '{alertname="RegistryNearlyFull"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 32m
        exp_samples:
          - {labels: '{alertname="RegistryNearlyFull"}', value: 1}
          - {labels: '{alertname="RegistryFull"}', value: 1}

  - name: a heap is nearly full only if collections do not free it
    interval: 1m
    input_series:
      - {series: 'jvm_memory_max_bytes{job="registry",instance="a",area="heap",id="ZGC Old Generation"}', values: 1000x30}
      - {series: 'jvm_memory_max_bytes{job="registry",instance="a",area="heap",id="ZGC Young Generation"}', values: 1000x30}
      - {series: 'registry_heap_max_bytes{job="registry",instance="a"}', values: 1000x30}
      - {series: 'jvm_memory_used_bytes{job="registry",instance="a",area="heap",id="ZGC Old Generation"}', values: 300x14 840x15}
      - {series: 'jvm_memory_used_bytes{job="registry",instance="a",area="heap",id="ZGC Young Generation"}', values: 600x7 20 600x5 20x15}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="RegistryHeapNearlyFull"}', eval_time: 14m}
      - expr: count by (instance) (ALERTS{alertname="RegistryHeapNearlyFull",alertstate="firing"})
        eval_time: 28m
        exp_samples: [{labels: '{instance="a"}', value: 1}]

  - name: retained records of consumers are no alert
    interval: 1m
    input_series:
      - {series: 'registry_loss_guard_held{instance="a"}', values: 9x5}
      - {series: 'registry_problems{instance="a",kind="loss-held"}', values: 0x5}
    alert_rule_test:
      - {alertname: RegistryLossHeld, eval_time: 5m}

  - name: a lost job is an alert
    interval: 1m
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: [{labels: '{alertname="RegistryAbsent"}', value: 1}]

  - name: every other rule is silent for 20 good minutes, and fires in 20 bad ones
    interval: 1m
    input_series:
      - {series: 'up{job="registry"}', values: 1x20 0x20}
      - {series: 'registry_ready', values: 1x20 0x20}
      - {series: 'registry_services_down', values: 0x20 1x20}
      - {series: 'registry_problem_severity{kind="unhealthy"}', values: 1x20 2x20}
      - {series: 'registry_loss_guard_held', values: 0x20 9x20}
      - {series: 'registry_problem_severity{kind="not-recorded"}', values: 1x20 2x20}
      - {series: 'registry_problems{kind="loss-held"}', values: 0x20 1x20}
      - {series: 'registry_access_source_up{source="ldap"}', values: 1x20 0x20}
      - {series: 'registry_loop_busy_seconds_total', values: 0+30x20 655+55x20}
      - {series: 'registry_problems{kind="no-majority"}', values: 0x20 1x20}
      - {series: 'registry_problems{kind="changes-refused"}', values: 0x20 1x20}
      - {series: 'registry_problems{kind="state-stale"}', values: 0x20 1x20}
      - {series: 'registry_problems{kind="other-cluster"}', values: 0x20 1x20}
      - {series: 'registry_problems{kind="backup"}', values: 0x20 1x20}
      - {series: 'registry_problems{kind="member-down"}', values: 0x20 1x20}
      - {series: 'registry_problems{kind="members-differ"}', values: 0x20 1x20}
      - {series: 'registry_problems{kind="member-behind"}', values: 0x20 1x20}
      - {series: 'registry_problems{kind="records-set-aside"}', values: 0x20 1x20}
      - {series: 'registry_problems{kind="subscriber-behind"}', values: 0x20 1x20}
      - {series: 'registry_problems{kind="config-lost"}', values: 0x20 1x20}
      - {series: 'registry_problems{kind="config-rejected"}', values: 0x20 1x20}
      - {series: 'registry_problems{kind="list-too-large"}', values: 0x20 1x20}
      - {series: 'registry_problems{kind="mirror-link"}', values: 0x20 1x20}
      - {series: 'registry_problems{kind="mirror-differs"}', values: 0x20 1x20}
      - {series: 'registry_problems{kind="switched-off"}', values: 0x20 1x20}
      - {series: 'registry_problems{kind="at-limit"}', values: 0x20 1x20}
      - {series: 'registry_problems{kind="certificate"}', values: 0x20 1x20}
      - {series: 'registry_problems{kind="guessable-secret"}', values: 0x20 1x20}
      - {series: 'registry_problems{kind="clock"}', values: 0x20 1x20}
      - {series: 'registry_problems{kind="own-mistakes"}', values: 0x20 1x20}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 20m}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples:
          - {labels: '{alertname="RegistryDown"}', value: 1}
          - {labels: '{alertname="RegistryNoMajority"}', value: 1}
          - {labels: '{alertname="RegistryChangesRefused"}', value: 1}
          - {labels: '{alertname="RegistryStateStale"}', value: 1}
          - {labels: '{alertname="RegistryOtherCluster"}', value: 1}
          - {labels: '{alertname="RegistryBackup"}', value: 1}
          - {labels: '{alertname="RegistryLoginSourceDown"}', value: 1}
          - {labels: '{alertname="RegistryNotServing"}', value: 1}
          - {labels: '{alertname="RegistryManyServicesDown"}', value: 1}
          - {labels: '{alertname="RegistryServiceUnhealthy"}', value: 1}
          - {labels: '{alertname="RegistryMemberDown"}', value: 1}
          - {labels: '{alertname="RegistryMembersDiffer"}', value: 3}
          - {labels: '{alertname="RegistryLossHeld"}', value: 1}
          - {labels: '{alertname="RegistrySubscribersBehind"}', value: 1}
          - {labels: '{alertname="RegistryConfigLost"}', value: 1}
          - {labels: '{alertname="RegistryConfigRejected"}', value: 1}
          - {labels: '{alertname="RegistryListTooLarge"}', value: 1}
          - {labels: '{alertname="RegistryMirrorLink"}', value: 1}
          - {labels: '{alertname="RegistryMirrorDiffers"}', value: 1}
          - {labels: '{alertname="RegistrySwitchedOff"}', value: 1}
          - {labels: '{alertname="RegistryAtLimit"}', value: 1}
          - {labels: '{alertname="RegistryCertificate"}', value: 1}
          - {labels: '{alertname="RegistryGuessableSecret"}', value: 1}
          - {labels: '{alertname="RegistryClock"}', value: 1}
          - {labels: '{alertname="RegistryOwnMistakes"}', value: 1}
          - {labels: '{alertname="RegistryLogGaps"}', value: 1}
          - {labels: '{alertname="RegistryBusy"}', value: 1}
