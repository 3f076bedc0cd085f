# Expected: FAILED. The isolated primary keeps acknowledging writes, and discards them when it becomes a replica.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata: {name: redis-split-brain}
spec:
  description: The primary is cut off from its replicas and their Sentinels, but not from its clients.
  proxyMode: nftables
  steadyState:
    - {name: redis, ready: {kind: StatefulSet, namespace: redis, name: redis}}
  roles:
    - name: primary
      namespace: redis
      labelSelector: app=redis
      command: [sh, -c, "redis-cli role | grep -qx master"]
      interval: 3s
      timeout: 15s
  workloads:
    - name: writes
      namespace: redis
      perSecond: 10
      timeout: 5s
      singlePrimary: true
      env: [{name: PASSWORD, valueFrom: {secretKeyRef: {name: redis, key: password}}}]
      redis: {host: sentinel, password: $(PASSWORD), sentinel: {masterName: mymaster}}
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
