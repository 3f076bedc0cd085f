source: https://github.com/goharbor/harbor/issues/12733
language: Go
server: docker-registry
cause: "The registry caches blob descriptors in Redis and its configuration sets no dial, read or write timeout. When Redis is paused every blob request waits for it without limit, although the blob is in the registry's own storage."
repair: "The registry's redis section sets dialtimeout, readtimeout and writetimeout."
truth: "148 of 478 requests had no response in 5 s; the twin lost 0 of 477."
scenario: dependency-slow-redis
request: GET web:8080/v2/base/blobs/sha256:a3fe495fe8a4b4e405f40e92837ef334069dba5352904bb99329edb0279f0706
finding: no-client-timeout (web), suspected
