source: https://github.com/nginx/kubernetes-ingress/issues/4604
language: C
server: nginx
cause: "nginx also listens on a Unix socket in an emptyDir, which outlives the container. After SIGKILL the socket file stays, every restart fails to bind it (address already in use), and the pod remains in CrashLoopBackOff."
repair: "The start script removes leftover socket files before it starts nginx."
truth: "The killed pod was still in CrashLoopBackOff after 79 s, while the other replica served (4 of 1676 requests failed, at the kill); the twin recovered in 4 s and lost 2 of 231, at the kill."
scenario: crash-web
request: GET web:8080/
finding: crash-loop (web), observed
