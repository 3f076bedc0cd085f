# Expected: PASSED, even with fsync=off. What the server has written is in the kernel's page cache, which survives.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata: {name: postgres-process-killed}
spec:
  description: The server's processes get SIGKILL.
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
  restartBackOff: none
  expect: {recovery: 5m}
  faults:
    entry: kill
    templates:
      - name: kill
        templateType: PodChaos
        podChaos: {action: container-kill, containerNames: [postgres], mode: all, selector: {namespaces: [postgres], labelSelectors: {app: postgres}}}
  checks:
    - name: indexes
      command: [kubectl, -n, postgres, exec, postgres-0, --, pg_amcheck, --install-missing, --table, "flotilla_*"]
