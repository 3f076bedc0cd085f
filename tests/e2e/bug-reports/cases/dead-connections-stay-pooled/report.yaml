source: https://github.com/jeremyevans/sequel/issues/2228
language: Ruby
server: Puma
cause: "A connection whose query failed because the database went away is put back in the pool as if it were healthy. Later requests check it out and fail with PG::ConnectionBad, also after PostgreSQL is back."
repair: "A broken connection is closed instead of being returned to the pool."
truth: "559 of 659 requests got 503, all of them from second 6 to the end at second 34, with no recovery; the twin gave only fast 503s while the database was down or starting (362 of 677, seconds 5-24) and none afterwards."
scenario: dependency-down-db
request: GET web:8080/
finding: no-reconnection (web), suspected
