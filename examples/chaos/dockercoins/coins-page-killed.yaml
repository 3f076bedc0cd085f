# The only web UI pod is killed. Users get no response until it is replaced.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata:
  name: coins-page-killed
spec:
  description: The web UI pod is killed.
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
        podChaos:
          action: pod-kill
          mode: one
          selector: { namespaces: [default], labelSelectors: { app: webui } }
  expect:
    rescheduling: 30s
    longestGap: 30s
    recovery: 1m
