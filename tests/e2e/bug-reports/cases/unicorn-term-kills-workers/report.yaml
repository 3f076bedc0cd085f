source: https://github.com/3scale/porta/pull/3217
language: Ruby
server: Unicorn
cause: "Unicorn drains on SIGQUIT and takes SIGTERM, which Kubernetes sends, as a quick shutdown. The master kills workers in mid-request, so requests that outlast the preStop sleep are cut off."
repair: "The master gives SIGTERM the handler of SIGQUIT, so that workers finish their requests."
truth: "7 of 287 requests were reset; the twin lost 0 of 292."
scenario: rollout-web
request: GET web:8080/
finding: requests-cut-off (web), proved
