# web gets requests while it starts.
resources: [../../repaired]
patches:
  - patch: |
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: web}
      spec:
        template:
          spec:
            containers:
              - name: web
                readinessProbe: null
                env:
                  - {name: STARTUP_MS, value: "3000"}
