# Two stress workers use up the CPU of the web UI's container.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata:
  name: coins-busy-page
spec:
  description: The web UI is under CPU stress for ten seconds.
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
        templateType: StressChaos
        deadline: 10s
        stressChaos:
          stressors: { cpu: { workers: 2, load: 100 } }
          mode: one
          selector: { namespaces: [default], labelSelectors: { app: webui } }
  expect:
    longestGap: 5s
    recovery: 1m
