# Redis hangs for ten seconds. The web UI can't respond meanwhile, and must recover on its own afterward.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata:
  name: coins-redis-frozen
spec:
  description: Redis is paused for ten seconds.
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
        templateType: PodChaos
        deadline: 10s
        podChaos:
          action: pod-pause
          mode: one
          selector: { namespaces: [default], labelSelectors: { app: redis } }
  expect:
    longestGap: 20s
    recovery: 1m
