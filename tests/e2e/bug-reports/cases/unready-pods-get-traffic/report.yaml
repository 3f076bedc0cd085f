source: https://github.com/grafana-community/helm-charts/issues/744
language: Go
server: Prometheus Pushgateway
cause: "The chart renders the traffic-carrying ClusterIP Service with publishNotReadyAddresses: true. A terminating pod therefore stays a ready endpoint after its server has stopped, and a starting pod is one before it listens, so connections are refused."
repair: "The Service has publishNotReadyAddresses: false."
truth: "25 of 352 requests failed (21 refused, 4 timed out); the twin lost 0 of 332."
scenario: scale-down-web
request: GET web:8080/api/v1/status
finding: unready-pods-published (web), proved
