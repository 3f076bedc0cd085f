source: https://github.com/discourse/message_bus/issues/92
language: Ruby
server: puma with Sinatra and ruby-pg
cause: The application's own connection pool takes back connections that raised a connection error, so after PostgreSQL restarts the dead connections are reused for ever. (The report does not mention Kubernetes.)
repair: Drop a connection from the pool when it raises PG::UnableToSend or PG::ConnectionBad (message_bus pull 93).
truth: 303 of 352 requests got 503, continuing to the end of the run after the database had returned; the twin gave quick 503s during the outage only (162 of 311) and recovered without a restart.
scenario: dependency-down-db
request: GET web:8080/
finding: no-reconnection (web), suspected
