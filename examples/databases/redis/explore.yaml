# This file names no fault. Expected: the search finds a schedule that loses acknowledged writes.
#   flotilla chaos explore examples/databases/redis/explore.yaml --for 10m
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata: {name: redis-explore}
spec:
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
      singlePrimary: true
      env: [{name: PASSWORD, valueFrom: {secretKeyRef: {name: redis, key: password}}}]
      redis: {host: sentinel, password: $(PASSWORD), sentinel: {masterName: mymaster}}
