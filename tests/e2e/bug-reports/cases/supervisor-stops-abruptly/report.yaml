source: https://github.com/tiangolo/uwsgi-nginx-docker/pull/30
language: Python
server: uWSGI and nginx under supervisord
cause: "supervisord stops nginx and uWSGI with SIGTERM, which both take as an order to stop at once. Requests that are open at that moment, on connections kept alive through the preStop sleep, are cut off."
repair: "supervisord stops nginx with SIGQUIT, and uWSGI maps SIGTERM to its graceful stop."
truth: "6 of 396 requests were reset; the twin lost 0 of 378."
scenario: rollout-web
request: GET web:8080/
finding: requests-cut-off (web), suspected
