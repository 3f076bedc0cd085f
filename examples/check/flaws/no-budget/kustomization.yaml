# web starts slowly, and nothing makes a drain wait for it.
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
                  - {name: STARTUP_MS, value: "18000"}
  - patch: |
      apiVersion: policy/v1
      kind: PodDisruptionBudget
      metadata: {name: web}
      $patch: delete
