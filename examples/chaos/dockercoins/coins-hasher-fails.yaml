# Requests to the hasher are aborted. Only the worker needs it, so users must not be affected.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata:
  name: coins-hasher-fails
spec:
  description: Requests to the hasher fail for ten seconds.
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
        templateType: HTTPChaos
        deadline: 10s
        httpChaos:
          abort: true
          target: Request
          port: 80
          mode: one
          selector: { namespaces: [default], labelSelectors: { app: hasher } }
  expect:
    failedRequests: 0
    recovery: 1m
