# Pauses one API server for ten seconds, then kills another. Their clients see errors until the load balancer notices, but the API must stay available.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata:
  name: api-server
spec:
  description: One API server hangs, and another one dies.
  load:
    - name: writes
      api: { verb: write }
      clients: 6 # each keeps its connection, so fewer could miss the server that fails
    - name: reads
      api: { verb: read }
  faults:
    entry: both
    templates:
      - name: both
        templateType: Serial
        children: [hang, pause, die]
      - name: hang
        templateType: PodChaos
        deadline: 10s
        podChaos:
          action: pod-pause
          mode: one
          selector: &api-servers
            namespaces: [kube-system]
            labelSelectors: { component: kube-apiserver }
      - name: pause
        templateType: Suspend
        deadline: 5s
      - name: die
        templateType: PodChaos
        podChaos:
          action: pod-kill
          mode: one
          selector: *api-servers
  expect:
    longestGap: 5s
