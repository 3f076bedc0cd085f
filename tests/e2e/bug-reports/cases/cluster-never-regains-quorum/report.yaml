source: https://github.com/cockroachdb/cockroach-operator/issues/470
language: Go
server: Caddy
cause: "A member of an established cluster is only ready when it reaches a majority, but the StatefulSet's OrderedReady policy creates the other pods only when pod 0 is ready. After all pods are lost, pod 0 waits for peers that are never created."
repair: "The StatefulSet's podManagementPolicy is Parallel."
truth: "1177 of 1273 requests failed, without recovery in 60 s; the twin recovered after 7 s (139 of 368 failed, all in that time)."
scenario: cold-start
request: GET store:8080/
finding: startup-deadlock (store), proved
