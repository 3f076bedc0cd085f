source: https://github.com/tsuru/postgres-api/pull/11
language: Python
server: gunicorn with Flask and psycopg2
cause: "Each worker memoises one database connection and keeps using it after the server has closed it."
repair: "Open a new connection when the memoised one is closed."
truth: "260 of 311 requests got a 503 and the service never recovered; the twin had 503s only during the outage (167 of 293) and recovered without restarts."
scenario: dependency-down-db
request: GET web:8080/instances
finding: no-reconnection (web), suspected
