source: https://github.com/hashicorp/consul-helm/issues/866
language: Node.js
server: Express with an http-proxy sidecar
cause: "The main container has a preStop sleep and goes on serving, but the sidecar proxy that carries its outgoing calls has none and exits at once on SIGTERM. Requests that still reach the terminating pod get 502."
repair: "The sidecar gets a preStop sleep that outlasts the main container's shutdown."
truth: "19 of 328 requests got 502 while the pod terminated; the twin lost 0 of 360."
scenario: scale-down-web
request: GET web:8080/
finding: container-exits-early (web), proved
