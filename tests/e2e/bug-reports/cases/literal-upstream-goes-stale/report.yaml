source: https://github.com/kubernetes/ingress-nginx/issues/9546
language: nginx configuration
server: nginx in front of a Node API with a headless Service
cause: A literal host name in proxy_pass is resolved once at startup, so nginx keeps using the old pod addresses after the backend pods are replaced.
repair: Put the host name in a variable so that nginx re-resolves it (the workaround the report describes).
truth: 237 of 365 requests got 502 or 504 and it never recovered; the twin had 157 quick 502s of 363, all during the outage, and recovered at once.
scenario: dependency-down-api
request: GET web:8080/api/notices
finding: stale-addresses (web), observed
