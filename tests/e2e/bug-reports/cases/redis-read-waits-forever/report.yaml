source: https://github.com/redis/redis-py/issues/2243
language: Python
server: gunicorn with redis-py
cause: "redis-py has no socket timeout by default. When Redis stops answering without closing its connections, every request blocks in a read, the fallback is never reached, and the server's threads run out."
repair: "The client gets a socket_timeout of 0.3 s."
truth: "139 of 465 requests timed out; the twin lost 0 of 464."
scenario: dependency-slow-cache
request: GET web:8080/
finding: no-client-timeout (web), suspected
