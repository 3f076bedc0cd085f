source: https://github.com/gardener/gardener-extension-shoot-dns-service/pull/176
language: Go
server: webhook
cause: "The pods of one Deployment also carry the label by which the other component's PodDisruptionBudget selects, so two budgets cover them. The eviction API refuses any pod with more than one budget, and the drain never completes."
repair: "The web pods' labels are corrected so that only their own budget selects them."
truth: "The drain failed because a pod has more than one PodDisruptionBudget (0 of 259 requests failed); the twin drained all three workers and lost 0 of 464."
scenario: drain
request: GET web:8080/hooks/status
finding: budget-blocks-drain, observed
