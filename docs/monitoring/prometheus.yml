# Scrapes every server that votes, each on its own machine's loopback or through its TLS port.
global:
  scrape_interval: 15s

rule_files: [alerts.yml]

alerting:
  alertmanagers:
    - static_configs: [{ targets: ["127.0.0.1:9093"] }]

scrape_configs:
  - job_name: nexaloak
    # Any voter knows the whole fleet. Scrape two or more, so that one may be down.
    static_configs: [{ targets: ["127.0.0.1:7480"] }]
    # Needed where api.open is false, and then over TLS: the token is made by 'nexaloak admin tokens add prometheus --scope read'.
    # scheme: https
    # authorization: { credentials_file: /etc/prometheus/nexaloak.token }
