# Drops 10% of the packets between etcd members. Everything gets slower, but nothing may fail for long.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata:
  name: etcd-packet-loss
spec:
  description: The network between etcd members has 10% packet loss for 15 seconds.
  load:
    - name: etcd
      etcd: {}
      clients: 4
      perSecond: 40
  faults:
    entry: lose
    templates:
      - name: lose
        templateType: NetworkChaos
        deadline: 15s
        networkChaos:
          action: loss
          loss: { loss: "10" }
          direction: both
          mode: all
          selector:
            namespaces: [kube-system]
            labelSelectors: { component: etcd }
          target:
            mode: all
            selector:
              namespaces: [kube-system]
              labelSelectors: { component: etcd }
  expect:
    longestGap: 15s
    linearizable: true
    watches: complete
