# Powers off all nodes in a zone for 90 seconds. The cluster must run in the simulated cloud: flotilla up --cloud --failover fast.
# With three control plane nodes, each is in a different zone, so the API stays available.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata:
  name: zone-without-power
spec:
  description: A cloud zone loses power for 90 seconds.
  faults:
    entry: no-power
    templates:
      - name: no-power
        templateType: CloudChaos
        deadline: 90s
        cloudChaos:
          action: zone-outage
          zone: eu-1b
  expect:
    # Measured from the start of the outage.
    recovery: 150s
