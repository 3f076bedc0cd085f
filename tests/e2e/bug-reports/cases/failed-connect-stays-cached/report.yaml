source: https://github.com/usecompiler/compiler/pull/72
language: Node.js
server: express with node-redis
cause: "The promise of the first Redis connection is cached even when it rejects. A pod that gets a request before Redis is up fails every request from then on."
repair: "Clear the cached promise when the connection attempt fails."
truth: "352 of 400 requests got a 503 and the service never recovered; the twin recovered about 11 s after the deletion (105 of 400 quick errors, no restarts)."
scenario: cold-start
request: GET web:8080/stream
finding: no-reconnection (web), suspected
