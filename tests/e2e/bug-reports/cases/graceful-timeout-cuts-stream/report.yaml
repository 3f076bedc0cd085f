source: https://github.com/PostHog/posthog/pull/73863
language: Python
server: gunicorn with a uvicorn worker and FastAPI
cause: "gunicorn's graceful timeout is shorter than a streamed response, so on SIGTERM the master kills the worker in mid-stream although the pod's grace period has room. (Times are scaled down from the report's 30 s against minutes.)"
repair: "Raise graceful_timeout above the longest stream, within the pod's grace period."
truth: "6 of 532 requests were reset; the twin lost 0 of 784 and 0 of 667."
scenario: scale-down-web
request: GET web:8080/story
finding: requests-cut-off (web), suspected
