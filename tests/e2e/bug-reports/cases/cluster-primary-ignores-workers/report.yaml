source: https://github.com/rinafcode/teachLink_backend/issues/1027
language: JavaScript
server: Node.js cluster with Express
cause: "Only the cluster's workers have a SIGTERM handler. The primary, which receives the signal, dies at once and takes the workers and their in-flight requests with it."
repair: "The primary handles SIGTERM: it stops respawning, forwards the signal to the workers and waits for them."
truth: "4 of 562 requests were reset; the twin lost 0 of 395 and 0 of 645."
scenario: scale-down-web
request: GET web:8080/courses
finding: requests-cut-off (web), suspected
