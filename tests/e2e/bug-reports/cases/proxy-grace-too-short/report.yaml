source: https://github.com/caddyserver/caddy/issues/1790
language: Go
server: Caddy reverse proxy
cause: Caddy's shutdown grace period is shorter than the requests it proxies, so its graceful stop times out with requests in flight. The report met this on reloads of an ingress (5 s against 20 s); here it is pod termination, with times scaled down.
repair: Raise the grace period above the longest request.
truth: 4 of 113 requests were reset (1 of 109 in an earlier variant with a faster backend); the twin lost 0 of 135.
scenario: scale-down-web
request: GET web:8080/
finding: requests-cut-off (web), suspected
