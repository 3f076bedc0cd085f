source: https://github.com/rubygems/rubygems.org/pull/3746
language: Ruby
server: puma with Sinatra behind an nginx sidecar
cause: Only the puma container has a preStop delay. The nginx container in front of it gets SIGTERM at once and exits with requests in flight.
repair: Give the nginx container the same preStop sleep as puma.
truth: 9 of 210 requests were reset; the twin lost 0 of 191.
scenario: rollout-web
request: GET web:8080/
finding: no-prestop (web), proved
