source: https://github.com/long2ice/fastapi-limiter/issues/32
language: Python
server: uvicorn with FastAPI and redis-py (asyncio)
cause: "The rate limiter loads its Lua script once at startup and calls it by hash. A restarted Redis has no scripts, so every request fails with NOSCRIPT from then on."
repair: "On NoScriptError load the script again and retry."
truth: "396 of 495 requests got 503 and it never recovered; the twin recovered both times with no timeout or restart (503s until Redis was back: 293 of 560 and 493 of 1063)."
scenario: dependency-down-counters
request: GET web:8080/rates
finding: no-recovery (web), suspected
