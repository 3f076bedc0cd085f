source: https://github.com/docker-library/php/pull/816
language: PHP
server: php-fpm
cause: "php-fpm takes SIGTERM, the default stop signal, as an order to end at once. Requests that outlast the preStop sleep are cut, and nginx answers 502."
repair: "php-fpm is stopped with SIGQUIT, sent by the preStop hook because the image's STOPSIGNAL cannot be changed here."
truth: "7 of 274 requests got 502; the twin lost 0 of 343."
scenario: scale-down-php
request: GET web:8080/
finding: requests-cut-off (php), proved
