# Switches off all machines of a zone for 90 seconds. The cluster must run in the pretended cloud: flotilla up --cloud --failover fast.
# With three control planes, each is in another zone, so the API goes on answering.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata:
  name: zone-without-power
spec:
  description: A zone of the cloud has no power for 90 seconds.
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
    # It counts from the start of the outage.
    recovery: 150s
