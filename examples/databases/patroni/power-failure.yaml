# Expected: PASSED in strict synchronous mode. With asynchronous replication, the last commits may or may not have reached a replica.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata: {name: patroni-power-failure}
spec:
  description: The primary's node loses power until a replica has taken over.
  proxyMode: nftables
  steadyState:
    - {name: patroni, ready: {kind: StatefulSet, namespace: patroni, name: patroni}}
  roles:
    - {name: primary, namespace: patroni, labelSelector: app=patroni, service: patroni}
  workloads:
    - name: commits
      namespace: patroni
      perSecond: 10
      timeout: 5s
      singlePrimary: true
      env: [{name: PASSWORD, valueFrom: {secretKeyRef: {name: patroni, key: password}}}]
      postgres: {host: patroni, password: $(PASSWORD)}
  expect: {recovery: 5m}
  faults:
    entry: power-failure
    templates:
      - name: power-failure
        templateType: PhysicalMachineChaos
        untilFailover: primary
        deadline: 90s
        physicalmachineChaos: {action: power-off, mode: all, nodeOf: primary}
