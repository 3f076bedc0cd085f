source: https://github.com/redis/node-redis/issues/2205
language: Node.js
server: Express
cause: "While node-redis is disconnected it holds commands in its offline queue instead of rejecting them. The handler's fallback to storage is never reached, and requests hang until Redis is back."
repair: "The client is created with disableOfflineQueue, so that commands fail at once and the fallback serves the request."
truth: "222 of 607 requests got no response in 5 s while Redis was down; the twin lost 0 of 628."
scenario: dependency-down-cache
request: GET web:8080/
finding: no-client-timeout (web), suspected
