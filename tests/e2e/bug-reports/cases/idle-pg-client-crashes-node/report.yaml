source: https://github.com/metatool-ai/metamcp/issues/125
language: Node.js
server: Express
cause: "When PostgreSQL goes away, the pool emits an error event for its idle connections. Nothing listens for it, so Node.js throws and every replica exits and is restarted, although the request handler catches its own errors."
repair: "The pool gets an error listener that logs the dropped connection."
truth: "Both web pods crashed and restarted once, and 41 of 716 requests were refused or reset, besides 345 fast 503s; the twin had no restarts and only fast 503s while the database was away (394 of 728)."
scenario: dependency-down-db
request: GET web:8080/
finding: exits-without-dependency (web), observed
