source: https://github.com/vtex/node-vtex-api/pull/411
language: JavaScript
server: Node.js http with the cluster module
cause: "The cluster primary SIGKILLs its workers 1.5 s after SIGTERM, while requests take 2 s, so requests still in flight on kept-alive connections are cut off when a pod is removed."
repair: "Wait longer than the longest request (12 s) before killing the workers."
truth: "5 of 745 requests were reset; the twin lost 0 of 600 and 0 of 695."
scenario: scale-down-web
request: GET web:8080/
finding: requests-cut-off (web), suspected
