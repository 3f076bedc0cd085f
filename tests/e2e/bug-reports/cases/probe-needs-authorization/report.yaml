source: https://github.com/spring-cloud/spring-cloud-gateway/issues/2796
language: Go
server: caddy with forward_auth (the report's gateway is Spring Cloud Gateway)
cause: "The gateway sends every request, including the kubelet's probes, to the account service for authorization. When that service hangs, the liveness probe fails and all gateway pods are restarted."
repair: "Answer the probe path before the authorization step (implied by the reporter's diagnosis)."
truth: "Both web pods were restarted; 243 of 806 requests were refused and 240 got 504, until about 4 s after the freeze. The twin had no restarts or timeouts, only quick 502/504 during the freeze (196 of 587, 306 of 783)."
scenario: dependency-slow-accounts
request: GET web:8080/
finding: liveness-probe-blocked (web), observed
