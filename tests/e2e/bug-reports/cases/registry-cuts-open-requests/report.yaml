source: https://github.com/gitpod-io/gitpod/issues/4343
language: Go
server: docker-registry
cause: "A registry that fronts a slower upstream registry exits at once on SIGTERM instead of waiting for its open connections. Requests that are in progress on the terminating pod are cut off in every rolling update."
repair: "The registry has http.draintimeout, so on SIGTERM it finishes open requests before it exits."
truth: "10 of 298 requests were reset; the twin lost 0 of 315. An earlier run of the same files had 9 of 324 reset, and 1 of 325 in the twin."
scenario: rollout-web
request: GET web:8080/v2/base/tags/list
finding: requests-cut-off (web), suspected
