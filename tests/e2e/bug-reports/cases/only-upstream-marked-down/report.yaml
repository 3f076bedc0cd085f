source: https://github.com/caddyserver/caddy/issues/667
language: Go
server: caddy in front of docker-registry
cause: "Caddy's passive health check marks its only upstream (the Service) as down after one failed request, so it keeps answering 503 for the whole fail_duration although the backend is back. The window is 60 s here; it was 10 s in the report (see also its follow-up, issue 754)."
repair: "Never mark a single upstream as down: switch off passive failure counting (max_fails 0 in the report's Caddy 0.x, no fail_duration in Caddy 2)."
truth: "976 of 1213 requests failed, and all still got 503 when the run ended 20 s after the registry was ready again; the twin had only quick errors during the outage (341 of 880, 408 of 847) and recovered at once."
scenario: dependency-down-registry
request: GET web:8080/v2/_catalog
finding: no-reconnection (web), suspected
