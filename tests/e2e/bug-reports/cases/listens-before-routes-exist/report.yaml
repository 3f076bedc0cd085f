source: https://github.com/kruize/autotune/issues/1699
language: Java
server: Jetty
cause: "Jetty accepts connections and passes its health check before all handlers are registered. GET works at once, but PUT requests that reach a new pod get 405 until initialization ends."
repair: "The twin's readiness probe uses an endpoint that succeeds only when all handlers are registered."
truth: "17 of 460 requests got 405; the twin lost 0 of 688."
scenario: rollout-web
request: PUT web:8080/
finding: ready-too-early (web), proved
