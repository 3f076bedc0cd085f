source: https://github.com/openshift/router/issues/18
language: HAProxy configuration
server: HAProxy
cause: "Kubernetes stops the router with SIGTERM, which for HAProxy is the hard stop. Requests running on clients' kept-alive connections are cut, although the pod has already left the endpoints."
repair: "The twin's preStop hook also sends SIGUSR1, HAProxy's graceful stop, and waits for it to exit."
truth: "5 of 268 requests were reset; the twin lost 0 of 280."
scenario: rollout-web
request: GET web:8080/
finding: requests-cut-off (web), suspected
