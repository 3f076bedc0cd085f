source: https://github.com/ember-cli/ember-cli/pull/10620
language: Node.js
server: http-proxy
cause: "The proxy's error listener logs the failure but never ends the client's response, and http-proxy does not do so itself. While the target is down every request hangs instead of failing fast."
repair: "The error listener answers 502."
truth: "294 of 635 requests hung for 5 s; the twin had no timeouts, only fast 502s while the target was away (359 of 721), and recovered."
scenario: dependency-down-api
request: GET web:8080/
finding: no-client-timeout (web), suspected
