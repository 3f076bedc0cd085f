apiVersion: 1
providers:
  - {name: flotilla, type: file, options: {path: /monitoring/grafana/dashboards}}
