source: https://github.com/ContainX/openstack4j/issues/394
language: Java
server: Tomcat with Apache HttpClient
cause: "When the remote API answers with a server error, the client throws without reading or closing the response, so the pooled connection is never returned. The 503s of the API's load balancer during an outage use up the pool, and every call fails even after the API is back."
repair: "The twin closes the response on the error path too."
truth: "536 of 629 requests got 502, and all still failed 12 s after the API was scaled up again; the twin gave fast 502s only during the outage (320 of 636) and recovered within 2 s."
scenario: dependency-down-compute
request: GET web:8080/
finding: connection-leak (web), suspected
