source: https://github.com/snc/SncRedisBundle/pull/500
language: PHP
server: php-fpm with phpredis behind nginx
cause: The configured read_write_timeout is never passed to phpredis, so workers block while Redis doesn't answer. (The report does not mention Kubernetes.)
repair: Pass read_write_timeout to phpredis as its read timeout.
truth: 72 of 227 requests timed out; in the twin 0 of 219 timed out (96 quick 503s during the freeze), and it recovered without a restart.
scenario: dependency-slow-cache
request: GET web:8080/
finding: no-client-timeout (web), suspected
