# Isolates worker1 from the network for ten seconds, which is too short for Kubernetes to evict its pods.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata:
  name: worker-cut-off
spec:
  description: A worker has no network for ten seconds.
  load:
    - name: writes
      api: { verb: write }
  faults:
    entry: cut
    templates:
      - name: cut
        templateType: PhysicalMachineChaos
        deadline: 10s
        physicalmachineChaos:
          action: network-down
          mode: one
          address: [worker1]
  expect:
    failedRequests: 0
