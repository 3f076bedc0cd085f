# web's liveness probe fails if api does.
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
                livenessProbe:
                  httpGet: {path: /healthz/api, port: 8080}
                  initialDelaySeconds: 5
                  periodSeconds: 1
                  failureThreshold: 2
