source: https://github.com/nginx/nginx-gateway-fabric/pull/2131
language: Configuration
server: nginx
cause: nginx listens on a Unix socket in an emptyDir. After SIGKILL the socket file stays, and every restart of the container fails with 'Address already in use'.
repair: Remove leftover socket files before starting nginx.
truth: The killed pod stayed in CrashLoopBackOff (4 of 274 requests reset at the kill, the other replica served the rest); the twin's pod was Ready again after its one restart and lost 0 of 279.
scenario: crash-gateway
request: GET gateway:8080/
finding: crash-loop (gateway), observed
