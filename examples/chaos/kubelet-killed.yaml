# Kills the kubelet of worker1. Its containers must keep running, and the node must stay Ready.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata:
  name: kubelet-killed
spec:
  description: The kubelet of a worker is killed.
  load:
    - name: writes
      api: { verb: write }
  faults:
    entry: kill
    templates:
      - name: kill
        templateType: PhysicalMachineChaos
        physicalmachineChaos:
          action: process
          mode: one
          address: [worker1]
          process: { process: kubelet, signal: 9 }
  expect:
    failedRequests: 0
