source: https://github.com/alphagov/govuk-helm-charts/pull/132
language: Ruby
server: puma with Sinatra and redis-rb
cause: "The readiness probe uses an endpoint that checks the cache. The application can answer without the cache, but when the cache is gone all pods become unready and the Service refuses connections."
repair: "Point the readiness probe at /healthcheck/live, which checks no dependency."
truth: "154 of 537 requests were refused; the twin lost 0 of 771 and 0 of 729."
scenario: dependency-down-cache
request: GET web:8080/search?q=renew
finding: readiness-checks-dependency (web), observed
