# Powers off a control plane node, which runs an etcd member, an API server, a scheduler and a controller manager.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata:
  name: control-plane-off
spec:
  description: A control plane node loses power for 20 seconds.
  load:
    - name: writes
      api: { verb: write }
  faults:
    entry: switch-off
    templates:
      - name: switch-off
        templateType: PhysicalMachineChaos
        deadline: 20s
        physicalmachineChaos:
          action: power-off
          mode: one
          address: [cp1, cp2, cp3]
  expect:
    longestGap: 20s
    watches: complete
