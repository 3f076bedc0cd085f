# Kills an etcd member. The other two keep quorum, whether or not it was the leader.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata:
  name: etcd-member-killed
spec:
  description: An etcd member is killed.
  load:
    - name: etcd
      etcd: {}
      clients: 4
      perSecond: 40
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
            labelSelectors: { component: etcd }
  expect:
    longestGap: 10s
    linearizable: true
    watches: complete
