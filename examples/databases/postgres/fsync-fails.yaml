# Expected: PASSED. PostgreSQL panics rather than acknowledge a commit that it couldn't sync, and recovers once the disk works again.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata: {name: postgres-fsync-fails}
spec:
  description: Each fsync of the write-ahead log fails with EIO.
  proxyMode: nftables
  steadyState:
    - {name: postgres, ready: {kind: StatefulSet, namespace: postgres, name: postgres}}
  workloads:
    - name: commits
      namespace: postgres
      env: [{name: PASSWORD, valueFrom: {secretKeyRef: {name: postgres, key: password}}}]
      postgres: {host: postgres, password: $(PASSWORD)}
  faults:
    entry: fsync-fails
    templates:
      - name: fsync-fails
        templateType: IOChaos
        deadline: 5s
        ioChaos:
          action: fault
          errno: 5
          methods: [fsync]
          volumePath: /data
          path: /data/postgres/pg_wal/*
          mode: all
          selector: {namespaces: [postgres], labelSelectors: {app: postgres}}
