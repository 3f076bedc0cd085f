# Kills an etcd member every ten seconds. The kubelet's restart backoff would grow each time, so it is disabled.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata:
  name: etcd-killed-often
spec:
  description: An etcd member is killed every ten seconds, for 35 seconds.
  restartBackOff: none
  load:
    - name: etcd
      etcd: {}
      clients: 4
      perSecond: 40
  faults:
    entry: often
    templates:
      - name: often
        templateType: Schedule
        deadline: 35s
        schedule:
          schedule: "*/10 * * * * *"
          type: PodChaos
          podChaos:
            action: pod-kill
            mode: one
            selector:
              namespaces: [kube-system]
              labelSelectors: { component: etcd }
  expect:
    longestGap: 15s
    linearizable: true
    watches: complete
