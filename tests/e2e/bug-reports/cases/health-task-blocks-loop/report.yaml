source: https://github.com/genlayerlabs/genlayer-studio/pull/1537
language: Python
server: uvicorn with FastAPI and redis-py
cause: "A background health checker pings Redis with the synchronous client on the event loop. When Redis stalls, the whole server stops answering, probes included."
repair: "Use redis.asyncio in the background check."
truth: "Of 222 requests 71 timed out and 30 were refused; the twin had no timeouts or restarts, only 91 quick 503s of 224 during the freeze."
scenario: dependency-slow-cache
request: GET web:8080/
finding: no-client-timeout (web), suspected
