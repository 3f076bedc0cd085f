# Expected: PASSED.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata: {name: redis-replica-killed}
spec:
  description: A replica's pod is killed.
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
    entry: kill
    templates:
      - name: kill
        templateType: PodChaos
        podChaos: {action: pod-kill, mode: one, selector: {peersOf: primary}}
