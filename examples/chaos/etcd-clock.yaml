# The etcd leader's clock jumps by ten minutes and back. Nothing in etcd may depend on wall-clock time.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata:
  name: etcd-clock
spec:
  description: The etcd leader's clock is skewed by ten minutes.
  load:
    - name: etcd
      etcd: {}
      clients: 4
      perSecond: 40
  faults:
    entry: skew
    templates:
      - name: skew
        templateType: TimeChaos
        deadline: 10s
        timeChaos:
          timeOffset: 10m
          mode: one
          selector:
            namespaces: [kube-system]
            labelSelectors: { component: etcd, flotilla.dev/leader: "true" }
  expect:
    longestGap: 10s
    linearizable: true
    watches: complete
