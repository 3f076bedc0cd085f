source: https://github.com/rubygems/rubygems.org/pull/6342
language: Ruby
server: Puma
cause: "The HTTP liveness probe waits in the same queue as requests, so when all of Puma's threads are busy it times out and the kubelet restarts healthy pods. Here a stalled cache occupies the threads for a few seconds (the report does not name its trigger), and the restarts turn that delay into an outage."
repair: "The liveness probe only checks that the TCP port is open."
truth: "The web pods were restarted 3 times and 49 of 464 requests were refused; the twin had no restarts and lost 0 of 457."
scenario: dependency-slow-redis
request: GET web:8080/
finding: liveness-probe-blocked (web), observed
