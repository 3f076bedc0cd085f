source: https://github.com/allenai/allennlp/pull/519
language: Ruby
server: Unicorn
cause: "The server loads its models for several seconds before it listens, and the pod has no readiness probe. New pods count as ready at once, get traffic that they refuse, and the old pods are removed too early."
repair: "The container gets an HTTP readiness probe."
truth: "109 of 254 requests were refused; the twin lost 0 of 505."
scenario: rollout-web
request: GET web:8080/
finding: no-readiness-probe (web), proved
