# web exits without finishing its requests.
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
                env:
                  - {name: ON_SIGTERM, value: "exit"}
                  - {name: WORK_MS, value: "500"}
