# Pauses an etcd member. The API server on its node knows no other, so its clients must move on.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata:
  name: api-server-cut-off
spec:
  description: An API server's etcd member doesn't respond for 15 seconds.
  load:
    - name: writes
      api: { verb: write }
      clients: 6 # each keeps its connection, so fewer could miss the server that fails
  faults:
    entry: cut
    templates:
      - name: cut
        templateType: PodChaos
        deadline: 15s
        podChaos:
          action: pod-pause
          mode: one
          selector:
            namespaces: [kube-system]
            labelSelectors: { component: etcd }
  expect:
    longestGap: 20s
    watches: complete
