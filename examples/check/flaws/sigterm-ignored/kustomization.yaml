# web keeps running until it is killed.
resources: [../../repaired]
patches:
  - patch: |
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: web}
      spec:
        template:
          spec:
            terminationGracePeriodSeconds: 10
            containers:
              - name: web
                env:
                  - {name: ON_SIGTERM, value: "ignore"}
