# Every fsync on an etcd member's disk fails. The member must not acknowledge anything that it can't persist.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata:
  name: etcd-disk-fails
spec:
  description: The disk of an etcd member fails for ten seconds.
  restartBackOff: none
  load:
    - name: etcd
      etcd: {}
      clients: 4
      perSecond: 40
  faults:
    entry: fail
    templates:
      - name: fail
        templateType: IOChaos
        deadline: 10s
        ioChaos:
          action: fault
          errno: 5
          volumePath: /var/lib/etcd
          methods: [fsync]
          mode: one
          selector:
            namespaces: [kube-system]
            labelSelectors: { component: etcd }
  expect:
    longestGap: 15s
    linearizable: true
    watches: complete
