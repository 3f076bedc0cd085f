source: https://github.com/cortexproject/cortex-helm-chart/pull/339
language: C
server: nginx
cause: "The nginx gateway names the backend's headless Service literally in proxy_pass, so it resolves the pods' addresses once, at start. After the backend has rolled it keeps dialling the old addresses until nginx itself is restarted."
repair: "proxy_pass takes the name from a variable, and the resolver's answers are valid for one second."
truth: "103 of 385 requests got 504, every one from the old pods' exit to the end of the run; the twin lost 0 of 383."
scenario: rollout-distributor
request: GET web:8080/api/v1/status
finding: stale-addresses (web), observed
