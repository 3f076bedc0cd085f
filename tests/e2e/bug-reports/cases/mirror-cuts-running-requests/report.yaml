source: https://github.com/distribution/distribution/pull/2685
language: Go
server: docker-registry
cause: "Without a drain timeout the registry does not handle SIGTERM and exits at once. Kept-alive connections still bring it requests after the preStop sleep, and those that are running are cut."
repair: "The registry's configuration sets http.draintimeout, so that it finishes running requests on SIGTERM."
truth: "9 of 276 requests were reset; the twin lost 0 of 310."
scenario: scale-down-mirror
request: GET mirror:8080/v2/shop/tags/list
finding: requests-cut-off (mirror), suspected
