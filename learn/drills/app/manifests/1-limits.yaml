apiVersion: v1
kind: LimitRange
metadata: {name: defaults}
spec:
  limits:
  - type: Container
    defaultRequest: {cpu: 10m, memory: 16Mi}
    default: {memory: 32Mi}
    max: {memory: 512Mi}
---
apiVersion: v1
kind: ResourceQuota
metadata: {name: compute}
spec:
  hard: {pods: "15", limits.memory: 1Gi, persistentvolumeclaims: "4"}
