source: https://github.com/perfsonar/maddash/issues/21
language: Apache configuration
server: Apache httpd (mod_proxy)
cause: "After one refused connection, mod_proxy puts its only worker in the error state for 60 seconds. A backend restart of a second or two becomes a minute of 503s, although the backend is healthy (status=-I restores the default of the report's Apache version)."
repair: "The twin sets status=+I on ProxyPass, so errors don't disable the worker."
truth: "146 of 244 requests got 503, every one from the crash to the end of the run, although the backend was ready again; the twin lost 11 of 245, all in the second of the crash."
scenario: crash-backend
request: GET web:8080/
finding: no-reconnection (web), suspected
remains: single-replica (backend), observed
