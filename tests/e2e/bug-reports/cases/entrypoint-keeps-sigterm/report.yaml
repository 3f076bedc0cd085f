source: https://github.com/huggingface/huggingface-inference-toolkit/pull/94
language: Python
server: uvicorn
cause: "The entrypoint script starts uvicorn as a child, so the shell is PID 1 and SIGTERM never reaches the server. It goes on serving its kept-alive connections until SIGKILL cuts off the requests in flight."
repair: "The script starts uvicorn with exec."
truth: "5 of 515 requests were reset when the old pods were killed; the twin lost 0 of 427."
scenario: rollout-web
request: GET web:8080/
finding: sigterm-ignored (web), observed
