source: https://github.com/gitbucket/gitbucket/pull/1563
language: Java
server: Jetty
cause: "The embedded Jetty has stopAtShutdown and a stop timeout, but Jetty 9 only waits for requests that a StatisticsHandler counts, and there is none. On SIGTERM it closes the connections of slow requests that are still running."
repair: "The twin wraps its handler in a StatisticsHandler."
truth: "23 of 393 requests were reset; the twin lost 0 of 459."
scenario: scale-down-web
request: GET web:8080/
finding: requests-cut-off (web), suspected
