source: https://github.com/caddyserver/caddy/issues/4442
language: Go
server: Caddy in front of Caddy
cause: "Caddy proxies straight to pod addresses and keeps using its old list after a pod has gone. In the report the list is held by retrying requests across a config reload; here it is Caddy's one-minute cache of a headless Service's A records (see also caddy issue 1545)."
repair: "Route through a ClusterIP Service instead of directly to pods, as suggested in the thread."
truth: "132 of 586 requests got 502 until the end of the run (an earlier run on an overloaded machine lost 0 of 376, which is unexplained); the twin lost 0 of 611 and 0 of 919."
scenario: scale-down-timetable
request: GET web:8080/
finding: stale-addresses (web), observed
