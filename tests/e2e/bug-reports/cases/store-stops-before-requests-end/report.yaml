source: https://github.com/hazelcast/hazelcast/issues/17398
language: Java
server: Tomcat
cause: "The embedded data grid registers its own JVM shutdown hook, which runs at the same time as the application's graceful shutdown. The grid stops at SIGTERM while Tomcat still serves, so those requests get 500."
repair: "The twin turns off the grid's own shutdown hook, so the grid is stopped only after Tomcat has finished its requests."
truth: "6 of 337 requests got 500; the twin lost 0 of 333."
scenario: scale-down-web
request: GET web:8080/
finding: errors-after-sigterm (web), suspected
