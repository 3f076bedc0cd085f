# Kills an API server. Clients connect to another one, and watches must resume without a gap.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata:
  name: api-server-killed
spec:
  description: An API server is killed.
  load:
    - name: writes
      api: { verb: write }
      clients: 6 # each keeps its connection, so fewer could miss the server that fails
  faults:
    entry: kill
    templates:
      - name: kill
        templateType: PodChaos
        podChaos:
          action: pod-kill
          mode: one
          selector:
            namespaces: [kube-system]
            labelSelectors: { component: kube-apiserver }
  expect:
    longestGap: 10s
    watches: complete
