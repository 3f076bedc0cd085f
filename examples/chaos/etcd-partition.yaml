# Partitions the etcd leader from the other two members for ten seconds. It must step down, and the others must keep serving.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata:
  name: etcd-partition
spec:
  description: The etcd leader can't reach the other members for ten seconds.
  load:
    - name: writes
      api: { verb: write }
  faults:
    entry: cut
    templates:
      - name: cut
        templateType: NetworkChaos
        deadline: 10s
        networkChaos:
          action: partition
          direction: both
          mode: one
          selector:
            namespaces: [kube-system]
            labelSelectors: { component: etcd, flotilla.dev/leader: "true" }
          target:
            mode: all
            selector:
              namespaces: [kube-system]
              labelSelectors: { component: etcd }
  expect:
    election: 5s
    longestGap: 10s
