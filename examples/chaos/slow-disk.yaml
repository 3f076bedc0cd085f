# Every write to the etcd leader's disk takes 300 ms longer, for ten seconds.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata:
  name: slow-disk
spec:
  description: The etcd leader's disk is slow.
  load:
    - name: writes
      api: { verb: write }
  faults:
    entry: slow
    templates:
      - name: slow
        templateType: IOChaos
        deadline: 10s
        ioChaos:
          action: latency
          delay: 300ms
          volumePath: /var/lib/etcd
          methods: [fsync]
          mode: one
          selector:
            namespaces: [kube-system]
            labelSelectors: { component: etcd, flotilla.dev/leader: "true" }
  expect:
    longestGap: 3s
    failedRequests: 0
