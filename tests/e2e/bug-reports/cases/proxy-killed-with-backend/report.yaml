source: https://github.com/bcgov/traction/pull/692
language: C
server: nginx
cause: "The proxy's liveness and readiness probes ask for /, which nginx passes on to the backend. While the backend is away the probes fail, so the kubelet restarts healthy proxies again and again and they go into back-off."
repair: "Both probes ask for /healthz, which nginx answers itself."
truth: "The proxies restarted 1 and 2 times and 211 of 645 requests were refused, besides 128 fast 502/504; the twin had no restarts and no refusals, only 317 fast 502/504 of 648 while the backend was away."
scenario: dependency-down-agent
request: GET web:8080/
finding: liveness-checks-dependency (web), observed
