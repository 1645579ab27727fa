# Prometheus scrape and alerting configuration. Replace the targets with your own machines.
global:
  scrape_interval: 15s
  evaluation_interval: 15s
rule_files:
  - alerts.yml
scrape_configs:
  - job_name: parley-logd
    static_configs:
      - targets: ['192.0.2.1:7201', '192.0.2.2:7201', '192.0.2.3:7201']
  - job_name: parley-chatd
    static_configs:
      - targets: ['192.0.2.1:8101', '192.0.2.2:8101']
