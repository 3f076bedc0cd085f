# An API server receives no watch events for ten seconds. Clients that accept stale data get it, as "staleness" shows. Reads that
# require the latest state come from etcd, and watches deliver every change later.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata:
  name: api-server-stale
spec:
  description: An API server serves stale data.
  load:
    - name: writes
      api: { verb: write }
    - name: cached-reads
      api: { verb: read, resourceVersion: "0" }
      clients: 6
    - name: newest-reads
      api: { verb: read }
      clients: 6
  faults:
    entry: stale
    templates:
      - name: stale
        templateType: PhysicalMachineChaos
        deadline: 10s
        physicalmachineChaos:
          action: stale-reads
          mode: one
          address: [cp1]
  expect:
    longestGap: 5s
    watches: complete
