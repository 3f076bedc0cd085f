source: https://github.com/cloudfoundry-community/docker-registry-boshrelease/pull/16
language: Go
server: docker-registry with a Redis cache
cause: The registry has a health check on its optional Redis cache, so it answers everything with 503 while the cache is down, although it could serve from storage. The ordinary liveness probe on / (not part of the report) then restarts every replica.
repair: Turn off the health check on the cache.
truth: 136 of 364 requests failed and both registry pods were restarted; the twin lost 0 of 350 and was not restarted.
scenario: dependency-down-cache
request: GET web:8080/v2/base/blobs/sha256:31b1bea262a65f3b89522e134cef5e65962a5c1727666859ef2448fd439ccccf
finding: liveness-checks-dependency (web), observed
