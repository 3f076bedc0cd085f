source: https://github.com/spring-projects/spring-boot/issues/55
language: Java
server: Tomcat
cause: "Embedded Tomcat binds its port before the application has been initialised, so the TCP health check passes at once. The new pod gets the traffic while nothing accepts connections, and requests stall until startup ends."
repair: "The twin binds the port only when the application has started (bindOnInit=false)."
truth: "40 of 301 requests got no response in 5 s; the twin lost 0 of 460."
scenario: rollout-web
request: GET web:8080/
finding: ready-too-early (web), proved
