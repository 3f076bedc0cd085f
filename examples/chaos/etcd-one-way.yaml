# A one-way partition: the etcd leader receives messages from its peers but can't send any. They must elect a new leader.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata:
  name: etcd-one-way
spec:
  description: The etcd leader can't send to the other members for ten seconds.
  load:
    - name: etcd
      etcd: {}
      clients: 4
      perSecond: 40
  faults:
    entry: cut
    templates:
      - name: cut
        templateType: NetworkChaos
        deadline: 10s
        networkChaos:
          action: partition
          direction: to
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
    election: 10s
    longestGap: 15s
    linearizable: true
    watches: complete
