source: https://github.com/ministryofjustice/Claim-for-Crown-Court-Defence/pull/5298
language: Ruby
server: unicorn with Sinatra
cause: There is no preStop hook, so unicorn gets SIGTERM and stops while requests are still in flight or being routed to the pod.
repair: Add a preStop sleep that lets active requests finish.
truth: 12 of 185 requests failed (9 resets, 3 timeouts); the twin lost 0 of 218.
scenario: rollout-web
request: GET web:8080/summary
finding: no-prestop (web), proved
