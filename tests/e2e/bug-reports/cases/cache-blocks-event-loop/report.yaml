source: https://github.com/aprin-labs/archimedes/issues/914
language: Python
server: uvicorn
cause: "An async handler calls the synchronous Redis client. When Redis is slow each call blocks the whole event loop until its timeout, so all requests queue behind each other in spite of the fallback."
repair: "The handler awaits redis.asyncio, with the same timeouts."
truth: "Of 464 requests, 134 timed out and 56 were refused; the twin lost 0 of 458."
scenario: dependency-slow-cache
request: GET web:8080/
finding: no-client-timeout (web), suspected
