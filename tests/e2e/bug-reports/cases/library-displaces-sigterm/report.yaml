source: https://github.com/restatedev/sdk-python/pull/226
language: Python
server: uvicorn with FastAPI
cause: "On the first request a library installs a SIGTERM handler that displaces uvicorn's. The server never drains and is killed at the end of the grace period with requests in flight on kept-alive connections."
repair: "Call the displaced handler from the library's handler."
truth: "4 of 257 requests were reset at the end of the grace period; the twin lost 0 of 176."
scenario: scale-down-web
request: GET web:8080/invoke
finding: sigterm-ignored (web), observed
