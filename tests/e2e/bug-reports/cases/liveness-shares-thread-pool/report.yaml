source: https://github.com/sentinel-hub/titiler-openeo/pull/303
language: Python
server: uvicorn with FastAPI and redis-py
cause: "The liveness handler is a sync def, so it shares the thread pool with the real work. When the pool is full (in the report from load, here from a stalled store) the probe gets no thread and the kubelet restarts healthy pods."
repair: "Declare the liveness handler async def."
truth: "Liveness restarted 1 of 2 web containers; of 433 requests 7 were reset and 218 got 503 (measured on a loaded machine). The twin had no restart, reset or timeout in 600 and 753 requests, only 503s during the stall."
scenario: dependency-slow-store
request: GET web:8080/tiles/3/4/2
finding: liveness-probe-blocked (web), observed
