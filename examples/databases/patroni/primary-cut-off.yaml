# Expected: FAILED with asynchronous replication, and PASSED in strict synchronous mode. The primary accepts commits until it gives up
# its lock, and pg_rewind discards those that no replica has.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata: {name: patroni-primary-cut-off}
spec:
  description: The primary is cut off from its replicas and the Kubernetes API, but not from its clients.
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
    entry: partition
    templates:
      - name: partition
        templateType: NetworkChaos
        untilFailover: primary
        deadline: 90s
        networkChaos:
          action: partition
          direction: both
          mode: all
          selector: {role: primary}
          target: {mode: all, selector: {peersOf: primary}}
          externalTargets: [kubernetes.default]
