source: https://github.com/Leantime/leantime/pull/3604
language: PHP
server: Apache with mod_php and Redis sessions
cause: "Cache and sessions share Redis database 0. The update step (here an init container) clears the cache with FLUSHDB, which logs every user out."
repair: "Keep the sessions in their own Redis database."
truth: "Each of 10 users was logged out twice (20 of 376 requests got 401); the twin failed 0 of 434."
scenario: rollout-web
finding: sessions-lost (web), observed
