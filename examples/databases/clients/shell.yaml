# Expected: PASSED. It needs ../postgres/postgres.yaml.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata: {name: shell-client}
spec:
  description: PostgreSQL's pod is killed while a shell script writes to it.
  proxyMode: nftables
  workloads:
    - name: shell
      namespace: postgres
      clients: 1
      perSecond: 5
      image: postgres:15
      files: [client.sh]
      command: [sh, client.sh]
      env:
        - {name: PGHOST, value: postgres}
        - {name: PGUSER, value: postgres}
        - {name: PGPASSWORD, valueFrom: {secretKeyRef: {name: postgres, key: password}}}
  faults:
    entry: kill
    templates:
      - name: kill
        templateType: PodChaos
        podChaos: {action: pod-kill, mode: one, selector: {namespaces: [postgres], labelSelectors: {app: postgres}}}
  checks:
    - name: no-duplicates
      job:
        namespace: postgres
        spec:
          template:
            spec:
              containers:
                - name: psql
                  image: postgres:15
                  env: [{name: PGPASSWORD, valueFrom: {secretKeyRef: {name: postgres, key: password}}}]
                  command: [psql, -h, postgres, -U, postgres, -c, "BEGIN; CREATE UNIQUE INDEX ON elements (key, value); ROLLBACK"]
