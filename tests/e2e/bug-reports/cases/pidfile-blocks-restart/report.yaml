source: https://github.com/opf/helm-charts/issues/108
language: Ruby
server: Puma
cause: "The Rack launcher writes server.pid into a tmp directory that is an emptyDir and outlives the container. After a kill, the new container has the same PID, concludes that a server is already running and exits, so the pod crash-loops for good."
repair: "The start script removes the leftover PID file before it launches the server."
truth: "The killed pod was still in CrashLoopBackOff after 79 s, so the operation never completed, while the other replica served; the twin was ready again in 4 s. Both lost requests only at the moment of the kill (3 of 1727 and 7 of 245)."
scenario: crash-web
request: GET web:8080/
finding: crash-loop (web), observed
