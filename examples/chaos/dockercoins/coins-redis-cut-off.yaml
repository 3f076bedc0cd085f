# No traffic reaches Redis for ten seconds, even on established connections.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata:
  name: coins-redis-cut-off
spec:
  description: Redis has no network for ten seconds.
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
          action: partition
          direction: both
          mode: one
          selector: { namespaces: [default], labelSelectors: { app: redis } }
  expect:
    longestGap: 30s
    recovery: 1m
