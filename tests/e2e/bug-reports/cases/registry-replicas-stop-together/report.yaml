source: https://github.com/goharbor/harbor-helm/issues/1469
language: Go
server: docker-registry
cause: "The chart's single update strategy, Recreate, is meant for components with volumes but also applies to the two stateless registry replicas. A rollout stops both before it starts any new pod, so the Service has no endpoints meanwhile."
repair: "The registry's Deployment uses the RollingUpdate strategy."
truth: "37 of 269 requests were refused or timed out; the twin lost 0 of 302."
scenario: rollout-registry
request: GET registry:8080/v2/
finding: rollout-strategy (registry), observed
