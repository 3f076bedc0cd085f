source: https://github.com/redis/node-redis/issues/1418
language: Node.js
server: Express
cause: "The client's retry strategy returns an error after a limited number of attempts, which ends reconnection for good. Once Redis has been away longer than that, every command fails although Redis is back, and the process stays up and ready."
repair: "The retry strategy always returns a delay, so the client never stops reconnecting."
truth: "540 of 636 requests got 503, and all still failed 11 s after Redis was scaled up; the twin gave fast 503s only during the outage (337 of 655) and recovered within a second."
scenario: dependency-down-redis
request: GET web:8080/
finding: no-reconnection (web), suspected
