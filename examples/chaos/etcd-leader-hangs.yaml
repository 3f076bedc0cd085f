# Freezes the leader of the store. Unlike a killed process it closes no connections, so its clients only notice by their time-outs.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata:
  name: etcd-leader-hangs
spec:
  description: The leader of the store hangs for ten seconds.
  load:
    - name: store
      store: {}
      clients: 4
      perSecond: 40
  faults:
    entry: hang
    templates:
      - name: hang
        templateType: PodChaos
        deadline: 10s
        podChaos:
          action: pod-pause
          mode: one
          selector:
            namespaces: [kube-system]
            labelSelectors: { component: etcd, flotilla.dev/leader: "true" }
  expect:
    election: 10s
    longestGap: 15s
    linearizable: true
    watches: complete
