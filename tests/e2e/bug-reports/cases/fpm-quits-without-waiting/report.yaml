source: https://github.com/uselagoon/lagoon-images/issues/444
language: PHP
server: php-fpm behind nginx
cause: "php-fpm gets SIGQUIT, its signal for a graceful stop, but process_control_timeout is 0 by default, so the master terminates its busy workers straight away. nginx answers the requests in flight with 502."
repair: "process_control_timeout is set to 5 s."
truth: "9 of 289 requests got 502; the twin lost 0 of 287."
scenario: scale-down-web
request: GET web:8080/
finding: requests-cut-off (web), proved
