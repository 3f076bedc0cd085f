source: https://github.com/shopsys/shopsys/pull/3226
language: PHP
server: nginx and php-fpm with phpredis
cause: The Redis client has no connect or read timeout, so a stalled cache blocks every FPM worker and the fallback is never reached. (The report is a preventive fix and does not mention Kubernetes.)
repair: Set connect and read timeouts on the Redis client.
truth: 70 of 211 requests timed out; the twin lost 0 of 225.
scenario: dependency-slow-cache
request: GET web:8080/product
finding: no-client-timeout (web), suspected
