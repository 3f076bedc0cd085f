source: https://github.com/ionrock/cherrypy-sqlalchemy/issues/3
language: Python
server: gunicorn with SQLAlchemy
cause: "The thread-local SQLAlchemy session is not rolled back when the database connection is lost. It keeps its invalid transaction and refuses to reconnect, so requests go on failing after the database is back."
repair: "The session is rolled back and removed at the end of every request."
truth: "549 of 677 requests got 500, and about 85% still failed at the end, 12 s after the database was back; the twin gave fast 500s only while it was away (346 of 677) and none after second 22."
scenario: dependency-down-db
request: GET web:8080/
finding: no-reconnection (web), suspected
