# Powers off worker1 for 90 seconds. The pods of Deployments that run there must be replaced before it comes back, so create one first.
# Start the cluster with `--failover fast`, unless you want to see Kubernetes' default timeouts of five minutes.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata:
  name: worker-off
spec:
  description: A worker loses power for 90 seconds.
  faults:
    entry: switch-off
    templates:
      - name: switch-off
        templateType: PhysicalMachineChaos
        deadline: 90s
        physicalmachineChaos:
          action: power-off
          mode: one
          address: [worker1]
  expect:
    rescheduling: 1m
