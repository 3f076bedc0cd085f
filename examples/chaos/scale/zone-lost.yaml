# A zone of 1,000 nodes loses power. They all become NotReady after 50 seconds, but the node lifecycle controller evicts only one node
# every ten seconds (--node-eviction-rate), in case it is the one that is cut off. Emptying the zone would take almost three hours.
# Needs kubectl and the cluster in clusters/5000-nodes.yaml. Before another run: kubectl delete deployment zone-lost
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata:
  name: zone-lost
spec:
  description: A zone of 1,000 nodes loses power for 150 seconds.
  steadyState:
    - name: nodes
      ready: { kind: Node }
      interval: 1s
      timeout: 10s
    - name: pods
      ready: { kind: Deployment, name: zone-lost }
      interval: 1s
      timeout: 10s
      when: [after]
  load:
    - name: writes
      api: { verb: write }
      perSecond: 5
      timeout: 10s
  beforeFaults:
    - name: create 2,000 pods
      command: [kubectl, create, deployment, zone-lost, --namespace=default, --image=registry.k8s.io/pause:3.10, --replicas=2000]
    - name: wait until they are ready
      command: [kubectl, rollout, status, deployment/zone-lost, --namespace=default]
  faults:
    entry: no-power
    templates:
      - name: no-power
        templateType: CloudChaos
        deadline: 150s
        cloudChaos:
          action: zone-outage
          zone: zone-b
  expect:
    # The grace period of 50 seconds, the monitor period, and the time to update 1,000 nodes and their pods.
    detection: 90s
    # A zone without any ready node is evicted at the normal rate of 0.1/s. The secondary rate of 0.01/s would be too slow.
    evictionRate: { min: 0.07, max: 0.105 }
    notReadyNodes: 0
    failedRequests: 0
    # Measured from the start of the outage.
    recovery: 210s
