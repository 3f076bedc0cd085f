source: https://github.com/apache/superset/issues/41172
language: Python
server: gunicorn
cause: "A bash script starts gunicorn as a child and stays PID 1, so SIGTERM never reaches gunicorn. It goes on serving its kept-alive connections until SIGKILL cuts the requests in flight."
repair: "The script starts gunicorn with exec."
truth: "8 of 399 requests were reset when the old pods were killed; the twin lost 0 of 317."
scenario: rollout-web
request: GET web:8080/
finding: sigterm-ignored (web), observed
