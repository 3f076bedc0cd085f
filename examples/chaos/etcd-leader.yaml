# Kills the etcd leader. The other members must elect a new one, and no acknowledged write may be lost.
# An election takes 1 to 2 seconds, as in upstream etcd. The limits allow for one split vote, which doubles that.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata:
  name: etcd-leader
spec:
  description: The etcd leader is killed.
  runs: 3
  restartBackOff: none
  load:
    - name: writes
      api: { verb: write }
      perSecond: 50
      clients: 4
    - name: etcd
      etcd: {}
      clients: 4
      perSecond: 50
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
            labelSelectors: { component: etcd, flotilla.dev/leader: "true" }
  expect:
    election: 5s
    firstWrite: 8s
    recovery: 1m
    linearizable: true
    watches: complete
