source: https://github.com/kelda/kelda/pull/756
language: C
server: HAProxy
cause: "HAProxy looks up the backend's name, which points straight at the container's address, only once when it starts. When the backend returns at a new address HAProxy keeps checking the old one and answers 503 for good."
repair: "The twin adds a resolvers section and uses it on the server line, so the name is looked up again at run time."
truth: "521 of 632 requests failed (520 with 503), and every request still failed after the backend was back; the twin had fast errors only during the outage and none from 4 s after the backend was scaled up."
scenario: dependency-down-api
request: GET web:8080/
finding: stale-addresses (web), observed
