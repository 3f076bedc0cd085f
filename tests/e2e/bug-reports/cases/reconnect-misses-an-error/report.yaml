source: https://github.com/openshift/lightspeed-service/pull/2548
language: Python
server: gunicorn with Flask and psycopg2
cause: "The connection check catches only OperationalError. After a failed reconnect the closed connection raises InterfaceError, so reconnecting is never tried again."
repair: "Treat psycopg2.InterfaceError as a lost connection too."
truth: "196 of 287 requests got 503, continuing to the end of the run, 8 s after the database returned; the twin gave 503s (190 of 320) only during the outage and recovered without restarts."
scenario: dependency-down-db
request: GET web:8080/
finding: no-reconnection (web), suspected
