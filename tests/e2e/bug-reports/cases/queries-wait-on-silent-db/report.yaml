source: https://github.com/brettwooldridge/HikariCP/issues/1286
language: Java
server: Tomcat with HikariCP
cause: "HikariCP's connectionTimeout only limits the wait for a connection, and the PostgreSQL driver has no socket timeout by default. When the database stops answering, requests that already hold a connection block in a socket read and the whole pool stays checked out."
repair: "The twin sets the driver's socketTimeout."
truth: "9 of 460 requests got no response in 5 s (and 225 a fast 503); in the twin 0 of 469 hung (218 fast 503s during the freeze)."
scenario: dependency-slow-db
request: GET web:8080/
finding: no-client-timeout (web), suspected
