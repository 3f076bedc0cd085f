source: https://github.com/grafana/mimir/issues/3783
language: C
server: nginx
cause: "The gateway's proxy_pass names a headless Service literally, so nginx resolves it only at startup, in spite of its resolver directive. When the backend's pods come back with new addresses, nginx keeps using the old ones."
repair: "proxy_pass takes the host from a variable, so that nginx resolves it again."
truth: "536 of 645 requests got 502 or 504, and went on failing after the backend was back; the twin gave fast 502s only while it was gone (301 of 651) and recovered at once."
scenario: dependency-down-distributor
request: GET gateway:8080/
finding: stale-addresses (gateway), observed
