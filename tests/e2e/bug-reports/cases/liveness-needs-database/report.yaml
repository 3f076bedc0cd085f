source: https://github.com/catalyst/moodle-tool_heartbeat/pull/69
language: PHP
server: Apache with mod_php
cause: "The liveness probe asks a heartbeat page that loads the site's configuration, which connects to the database. While the database is away, the kubelet kills all the healthy web containers, and callers get no answer at all."
repair: "The liveness probe asks a page that doesn't load the configuration."
truth: "Both web containers were restarted, and 143 of 653 requests were refused or reset, besides 188 fast 503s; the twin had no restart and only fast 503s while the database was away (326 of 672)."
scenario: dependency-down-db
request: GET web:8080/
finding: liveness-checks-dependency (web), observed
