source: https://github.com/hiero-ledger/hiero-mirror-node/issues/7279
language: Node.js
server: Express with node-pg
cause: "On SIGTERM the database pool is ended before the HTTP server has drained, so requests still being served fail with 'Cannot use a pool after calling end on the pool'."
repair: "End the pool after the server has drained (PR 7370)."
truth: "3 of 222 and 3 of 224 requests got 503 in two runs; the twin lost 0 of 230 and 0 of 220."
scenario: rollout-web
request: GET web:8080/
finding: errors-after-sigterm (web), suspected
