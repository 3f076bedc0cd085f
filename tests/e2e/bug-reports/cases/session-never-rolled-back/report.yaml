source: https://github.com/dgilland/alchy/issues/26
language: Python
server: gunicorn with SQLAlchemy
cause: "A thread's SQLAlchemy session is never rolled back or removed after a request. When PostgreSQL restarts, its open transaction becomes invalid, and the session refuses to reconnect for every later request, also when the database is back."
repair: "The session is removed, and so rolled back, at the end of each request."
truth: "567 of 683 requests got 500, and all were still failing at the end, 12 s after the database was back; the twin gave fast 500s only while it was away (320 of 671)."
scenario: dependency-down-db
request: GET web:8080/
finding: no-reconnection (web), suspected
