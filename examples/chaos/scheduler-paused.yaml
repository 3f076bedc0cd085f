# Pauses the active scheduler. Another one must take over, and deleted pods must still be replaced.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata:
  name: scheduler-paused
spec:
  description: The active scheduler hangs for 40 seconds, and a DNS pod has to be scheduled meanwhile.
  load:
    - name: writes
      api: { verb: write }
  faults:
    entry: both
    templates:
      - name: both
        templateType: Parallel
        children: [hang, lose]
      - name: hang
        templateType: PodChaos
        deadline: 40s
        podChaos:
          action: pod-pause
          mode: one
          selector:
            namespaces: [kube-system]
            labelSelectors: { component: kube-scheduler, flotilla.dev/leader: "true" }
      - name: lose
        templateType: PodChaos
        podChaos:
          action: pod-kill
          mode: one
          selector:
            namespaces: [kube-system]
            labelSelectors: { k8s-app: kube-dns }
  expect:
    election: 40s
    rescheduling: 1m
