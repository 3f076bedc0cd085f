source: https://github.com/taskcluster/taskcluster/pull/6717
language: Node.js
server: Express
cause: "The service has no SIGTERM handler, so it dies at once and cuts off requests in flight on keep-alive connections, which outlast the preStop pause."
repair: "Handle SIGTERM: answer with Connection: close, close the server and let requests finish."
truth: "3 of 172 and 4 of 172 requests were reset in two runs; the twin lost 0 of 195."
scenario: scale-down-web
request: GET web:8080/
finding: requests-cut-off (web), suspected
