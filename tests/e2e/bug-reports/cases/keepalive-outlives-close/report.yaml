source: https://github.com/nodejs/node/issues/37547
language: Node.js
server: Express
cause: "On SIGTERM the application calls server.close() and waits, but kept-alive connections that were busy at that moment stay open and go on carrying new requests. The process never finishes, and SIGKILL at the end of the grace period cuts off the requests then in flight."
repair: "After SIGTERM every response carries Connection: close, so clients leave and the server can finish."
truth: "8 of 428 requests were reset at the end of the grace period; the twin lost 0 of 337."
scenario: rollout-web
request: GET web:8080/
finding: keep-alive-pins-pod (web), suspected
