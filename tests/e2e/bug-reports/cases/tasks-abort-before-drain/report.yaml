source: https://github.com/ding113/claude-code-hub/pull/1178
language: Node.js
server: express
cause: "The task manager has its own SIGTERM listener that aborts all in-flight tasks at once, so running requests fail although the HTTP server drains (item 4 of the report)."
repair: "Abort leftover tasks only after the server has drained."
truth: "6 of 219 requests got a 500; the twin lost 0 of 246."
scenario: rollout-web
request: GET web:8080/complete
finding: errors-after-sigterm (web), suspected
