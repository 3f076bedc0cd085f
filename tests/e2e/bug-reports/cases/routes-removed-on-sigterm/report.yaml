source: https://github.com/gravitee-io/issues/issues/6722
language: Java
server: JDK HttpServer
cause: "On SIGTERM the gateway undeploys its APIs at once, while clients on keep-alive connections, which the preStop sleep doesn't move, still send it requests and get 404."
repair: "On SIGTERM wait for a delay during which responses carry Connection: close, and only then shut down."
truth: "7 of 847 requests got 404; the twin lost 0 of 815 and 0 of 1222."
scenario: rollout-web
request: GET web:8080/stations
finding: errors-after-sigterm (web), suspected
