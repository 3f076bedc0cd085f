# Pauses the etcd leader. Unlike a killed process, it closes no connections, so clients only notice when they time out.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata:
  name: etcd-leader-hangs
spec:
  description: The etcd leader hangs for ten seconds.
  load:
    - name: etcd
      etcd: {}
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
