source: https://github.com/apache/hugegraph/issues/3124
language: Java
server: Tomcat with Apache HttpClient
cause: "The server installs a SecurityManager, which makes the JVM cache successful DNS lookups forever. When the store's StatefulSet pod is replaced and gets a new address, the server keeps connecting to the old one."
repair: "The twin sets a finite networkaddress.cache.ttl in its security properties."
truth: "580 of 682 requests got 502, and all still failed 15 s after the store was scaled up again; the twin gave fast 502s only during the outage (323 of 648) and recovered within 2 s."
scenario: dependency-down-store
request: GET web:8080/
finding: stale-addresses (web), observed
