# web's requests take longer than it has after its preStop hook.
resources: [../../repaired]
patches:
  - patch: |
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: web}
      spec:
        template:
          spec:
            terminationGracePeriodSeconds: 4
            containers:
              - name: web
                env:
                  - {name: WORK_MS, value: "4000"}
