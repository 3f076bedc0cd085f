# The web UI's clock is two days ahead. Nothing in it may depend on wall-clock time.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata:
  name: coins-wrong-time
spec:
  description: The web UI's clock is two days ahead for ten seconds.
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
        templateType: TimeChaos
        deadline: 10s
        timeChaos:
          timeOffset: 48h
          mode: one
          selector: { namespaces: [default], labelSelectors: { app: webui } }
  expect:
    failedRequests: 0
    recovery: 1m
