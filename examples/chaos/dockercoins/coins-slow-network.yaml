# Adds 100 ms of latency to packets to and from Redis. Requests are slower, but all of them succeed.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata:
  name: coins-slow-network
spec:
  description: Redis has high network latency for ten seconds.
  proxyMode: nftables
  steadyState:
    - name: page
      http: { service: { namespace: default, name: webui, path: /json } }
    - name: deployments
      ready: { kind: Deployment, namespace: default }
  load:
    - name: visitors
      http: { service: { namespace: default, name: webui, path: /json } }
  faults:
    entry: break
    templates:
      - name: break
        templateType: NetworkChaos
        deadline: 10s
        networkChaos:
          action: delay
          delay: { latency: 100ms, jitter: 20ms }
          direction: both
          mode: one
          selector: { namespaces: [default], labelSelectors: { app: redis } }
  expect:
    longestGap: 5s
    failedRequests: 0
    recovery: 1m
