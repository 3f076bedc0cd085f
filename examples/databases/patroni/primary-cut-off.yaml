# Expected: FAILED with asynchronous replication, and PASSED in strict synchronous mode. It needs the nodes worker1, worker2 and worker3.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata: {name: patroni-primary-cut-off}
spec:
  description: The primary's node is cut off from all others, together with one of the clients.
  steadyState:
    - {name: patroni, ready: {kind: StatefulSet, namespace: patroni, name: patroni}}
  roles:
    - {name: primary, namespace: patroni, labelSelector: app=patroni, service: primary}
  workloads:
    - name: commits
      namespace: patroni
      singlePrimary: true
      clients: 3
      nodes: [worker1, worker2, worker3]
      env: [{name: PASSWORD, valueFrom: {secretKeyRef: {name: patroni, key: password}}}]
      postgres: {host: primary, password: $(PASSWORD)}
  faults:
    entry: partition
    templates:
      - name: partition
        templateType: PhysicalMachineChaos
        deadline: 35s
        physicalmachineChaos: {action: network-down, mode: all, nodeOf: primary}
