# Pauses two of the three etcd members. No write may succeed without quorum, and no acknowledged write may be lost.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata:
  name: etcd-quorum-lost
spec:
  description: Two of the three etcd members are unavailable for ten seconds.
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
          mode: fixed
          value: "2"
          selector:
            namespaces: [kube-system]
            labelSelectors: { component: etcd }
  expect:
    longestGap: 30s
    linearizable: true
    watches: complete
