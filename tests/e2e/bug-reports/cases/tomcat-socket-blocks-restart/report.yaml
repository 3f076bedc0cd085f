source: https://github.com/dropwizard/dropwizard/pull/8446
language: Java
server: embedded Tomcat on a Unix socket behind an HAProxy sidecar (the report is about Dropwizard's Jetty connector)
cause: "After SIGKILL the Unix socket file stays behind, here in an emptyDir, so every restart of the server fails to bind and the pod never recovers."
repair: "Delete an existing socket file at startup."
truth: "The pod stayed in CrashLoopBackOff and 341 of 817 requests failed, until the end of the run; the twin recovered within 4 s, with only quick errors (33 of 1073, 58 of 1091)."
scenario: crash-web
request: GET web:8080/
finding: crash-loop (web), observed
