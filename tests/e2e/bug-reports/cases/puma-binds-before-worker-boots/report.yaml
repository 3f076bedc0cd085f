source: https://github.com/puma/puma/issues/2876
language: Ruby
server: puma in cluster mode with Sinatra
cause: "Puma's master opens the port before its worker has loaded the slow-booting application, so the TCP readiness check passes early and requests wait in the backlog. The report is from Cloud Run, whose port check is a tcpSocket probe here."
repair: "Start through rackup, which loads the application before Puma binds (the Rack equivalent of the reporter's switch to bin/rails server)."
truth: "118 of 704 requests timed out (a few in second 0, from the same flaw at first start, the rest during the rollout); the twin lost 0 of 1035 and 0 of 1151."
scenario: rollout-web
request: GET web:8080/
finding: ready-too-early (web), proved
