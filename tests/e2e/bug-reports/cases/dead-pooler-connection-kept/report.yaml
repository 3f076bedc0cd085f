source: https://github.com/kwent/pgbouncerhero/pull/48
language: Ruby
server: puma with Sinatra and ruby-pg
cause: The raw connection to PgBouncer is memoized and never checked, so once it has gone bad every request gets the same dead connection. (The report does not mention Kubernetes.)
repair: Check the cached connection before use, and drop it if it is finished or bad.
truth: 230 of 279 requests got 503 and it never recovered; the twin had 9 quick 503s of 281 and recovered within 2 s.
scenario: crash-pooler
request: GET web:8080/pools
finding: no-reconnection (web), suspected
remains: single-replica (pooler), observed
