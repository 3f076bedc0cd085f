source: https://github.com/cashapp/misk/pull/1535
language: Java
server: Jetty 9 with Apache HttpClient
cause: "Health checks share the server's limited request capacity. When a slow dependency fills it, the probes are rejected with the other requests, and Kubernetes kills healthy containers."
repair: "Serve the health checks from a dedicated Jetty instance on its own port."
truth: "Both web containers were restarted and 325 of 912 requests failed, some up to 6 s after the dependency was back; the twin was never restarted, had no timeouts and gave only quick 502/503 during the freeze (372 of 1151, 377 of 1179)."
scenario: dependency-slow-tariffs
request: GET web:8080/
finding: liveness-probe-blocked (web), observed
