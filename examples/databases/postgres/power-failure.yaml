# Expected: PASSED by default, and FAILED with fsync=off. It needs a cluster with node disks (docs/guides/nodes.md).
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata: {name: postgres-power-failure}
spec:
  description: The server's node loses power.
  proxyMode: nftables
  steadyState:
    - {name: postgres, ready: {kind: StatefulSet, namespace: postgres, name: postgres}}
  workloads:
    - name: commits
      namespace: postgres
      perSecond: 10
      timeout: 5s
      env: [{name: PASSWORD, valueFrom: {secretKeyRef: {name: postgres, key: password}}}]
      postgres: {host: postgres, password: $(PASSWORD)}
  roles:
    - {name: server, namespace: postgres, labelSelector: app=postgres, service: postgres}
  expect: {recovery: 5m}
  faults:
    entry: power-failure
    templates:
      - name: power-failure
        templateType: PhysicalMachineChaos
        deadline: 3s
        physicalmachineChaos: {action: power-off, mode: all, nodeOf: server}
