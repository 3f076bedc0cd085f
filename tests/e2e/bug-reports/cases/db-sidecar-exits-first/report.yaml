source: https://github.com/GoogleCloudPlatform/cloud-sql-proxy/issues/128
language: Ruby
server: Puma
cause: "The application reaches PostgreSQL through a proxy in the same pod (PgBouncer here, Cloud SQL Proxy in the report). The proxy exits at once on SIGTERM while the application is still draining, so the pod's last requests have no database and get 500."
repair: "The proxy becomes a native sidecar (an init container with restartPolicy Always), which is stopped only after the application."
truth: "8 of 273 requests got 500; the twin lost 0 of 274."
scenario: scale-down-web
request: GET web:8080/
finding: container-exits-early (web), proved
