source: https://github.com/jeansaad/chalet/pull/7
language: Node.js
server: node http with http-proxy
cause: http-proxy has no error listener, so a reset or refused backend connection is thrown and ends the process. The crash of one backend pod takes down both proxy replicas.
repair: Add an error listener to the proxy that answers 502.
truth: 23 of 229 requests were reset or refused and both web pods were restarted; the twin had 6 quick 502s of 229 and no web restart.
scenario: crash-catalog
request: GET web:8080/
finding: exits-without-dependency (web), observed
