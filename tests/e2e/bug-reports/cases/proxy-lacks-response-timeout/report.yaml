source: https://github.com/caddyserver/caddy/pull/2564
language: Go
server: caddy reverse_proxy in front of Node
cause: The proxy has only a connect timeout and none for the upstream's response, so requests hang while the backend accepts connections but does not answer (the pull request answers issue 2514).
repair: Set response_header_timeout on the proxy's transport.
truth: 70 of 231 requests timed out and 4 got 502; in the twin 0 of 228 timed out (93 quick 502s or 504s during the freeze) and it recovered without a restart.
scenario: dependency-slow-api
request: GET web:8080/
finding: no-client-timeout (web), suspected
