source: https://github.com/loculus-project/loculus/issues/7158
language: Java
server: Jetty with HikariCP
cause: "The PostgreSQL JDBC driver has no socket timeout by default, and the pool's timeouts only limit the wait for a connection. Requests that hold a connection when the database stops answering block without any bound."
repair: "The twin sets socketTimeout=2 in the JDBC URL."
truth: "5 of 463 requests got no response in 5 s, besides 214 fast 503s during the freeze; the twin had 0 of 464 hang, with only fast 503s during the freeze."
scenario: dependency-slow-db
request: GET web:8080/
finding: no-client-timeout (web), suspected
