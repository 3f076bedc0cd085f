# Partitions an API server from all etcd members. It must not silently serve stale data.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata:
  name: api-server-cut-off
spec:
  description: An API server can't reach etcd for 15 seconds.
  load:
    - name: writes
      api: { verb: write }
  faults:
    entry: cut
    templates:
      - name: cut
        templateType: NetworkChaos
        deadline: 15s
        networkChaos:
          action: partition
          direction: both
          mode: one
          selector:
            namespaces: [kube-system]
            labelSelectors: { component: kube-apiserver }
          target:
            mode: all
            selector:
              namespaces: [kube-system]
              labelSelectors: { component: etcd }
  expect:
    longestGap: 20s
    watches: complete
