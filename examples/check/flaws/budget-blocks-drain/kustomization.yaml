# web's budget demands all of its pods.
resources: [../../repaired]
patches:
  - patch: |
      apiVersion: policy/v1
      kind: PodDisruptionBudget
      metadata: {name: web}
      spec: {minAvailable: 2, maxUnavailable: null}
