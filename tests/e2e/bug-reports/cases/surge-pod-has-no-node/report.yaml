source: https://github.com/rancher/rancher/issues/24518
language: Go
server: Caddy
cause: "Three replicas have a required anti-affinity by host name on three nodes, and the strategy's maxUnavailable of 25% rounds down to 0. The surge pod fits on no node and no old pod may leave, so the rollout never completes."
repair: "The strategy has maxUnavailable: 1, so an old pod frees its node first."
truth: "The rollout had not completed after 76 s, with the new pod Pending (0 of 1617 requests failed); the twin completed in 14 s and lost 0 of 429."
scenario: rollout-web
request: GET web:8080/
finding: unschedulable (web), proved
