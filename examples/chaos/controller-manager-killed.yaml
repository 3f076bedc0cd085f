# Kills the active controller manager. A standby must acquire its Lease.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata:
  name: controller-manager-killed
spec:
  description: The active controller manager is killed.
  load:
    - name: writes
      api: { verb: write }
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
            labelSelectors: { component: kube-controller-manager, flotilla.dev/leader: "true" }
  expect:
    election: 40s
    failedRequests: 0
