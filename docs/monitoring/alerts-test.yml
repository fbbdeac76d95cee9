# promtool test rules alerts-test.yml
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - { series: 'nexaloak_leader_known{instance="n1"}', values: "1x30" }
      - { series: 'nexaloak_leader_known{instance="n2"}', values: "0x30" }
      - { series: 'nexaloak_server_failing{instance="n1",server="n3"}', values: "0x5 1x25" }
      - { series: 'nexaloak_server_failing{instance="n1",server="n4"}', values: "0x30" }
      - { series: 'nexaloak_verdict{level="needs-you"}', values: "0x10 1 0x20" }
      - { series: 'nexaloak_certificate_expiry_timestamp_seconds', values: "604900x30" }
      - { series: 'nexaloak_certificate_lifetime_seconds', values: "7776000x30" }
    alert_rule_test:
      - { eval_time: 12m, alertname: NexaLoakServerFailing }
      - eval_time: 20m
        alertname: NexaLoakServerFailing
        exp_alerts:
          - exp_labels: { severity: warning, server: n3 }
            exp_annotations:
              summary: n3 does not serve
              description: It is out of the domain, or will be soon. Repair it, or have it replaced with 'nexaloak servers replace n3'.
      - { eval_time: 25m, alertname: NexaLoakNoLeader }
      - { eval_time: 25m, alertname: NexaLoakNeedsYou }
      - { eval_time: 1m, alertname: NexaLoakCertificateEnds }
      - eval_time: 5m
        alertname: NexaLoakCertificateEnds
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: The domain's certificate expires soon
              description: The fleet should have renewed it. 'nexaloak dns certificate' shows why it has not.
  - interval: 1m
    input_series:
      - { series: 'nexaloak_certificate_expiry_timestamp_seconds', values: "96100x10" }
      - { series: 'nexaloak_certificate_lifetime_seconds', values: "576000x10" }
    alert_rule_test:
      - { eval_time: 1m, alertname: NexaLoakCertificateEnds }
      - eval_time: 5m
        alertname: NexaLoakCertificateEnds
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: The domain's certificate expires soon
              description: The fleet should have renewed it. 'nexaloak dns certificate' shows why it has not.
  - interval: 1m
    input_series: [{ series: 'nexaloak_leader_known{instance="n1"}', values: "1x5 0x10" }]
    alert_rule_test:
      - { eval_time: 6m, alertname: NexaLoakNoLeader }
      - eval_time: 8m
        alertname: NexaLoakNoLeader
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: No voter follows a leader, or none answers
              description: The domain stays as it is, and servers that run go on serving. Bring back a majority of the servers that vote.
