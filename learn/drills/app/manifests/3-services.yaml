apiVersion: v1
kind: Service
metadata: {name: $web, labels: {app: $web}}
spec:
  selector: {app: $web}
  ports: [{name: http, port: 80, targetPort: http}]
---
apiVersion: v1
kind: Service
metadata: {name: $api, labels: {app: $api}}
spec:
  selector: {app: $api}
  ports: [{name: http, port: 80, targetPort: http}]
---
apiVersion: v1
kind: Service
metadata: {name: $db, labels: {app: $db}}
spec:
  selector: {app: $db}
  ports: [{name: http, port: 80, targetPort: http}]
