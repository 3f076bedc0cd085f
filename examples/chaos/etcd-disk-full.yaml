# The etcd leader's disk is full. The member must exit rather than lose acknowledged writes, and rejoin once space is available.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata:
  name: etcd-disk-full
spec:
  description: The etcd leader's disk is full for ten seconds.
  restartBackOff: none
  load:
    - name: etcd
      etcd: {}
      clients: 4
      perSecond: 40
  faults:
    entry: fill
    templates:
      - name: fill
        templateType: IOChaos
        deadline: 10s
        ioChaos:
          action: fault
          errno: 28
          volumePath: /var/lib/etcd
          mode: one
          selector:
            namespaces: [kube-system]
            labelSelectors: { component: etcd, flotilla.dev/leader: "true" }
  expect:
    longestGap: 15s
    linearizable: true
    watches: complete
