apiVersion: v1
kind: ConfigMap
metadata:
  name: files
data:
  start.sh: |
    # Stands for loading state before the port opens.
    sleep 4
    exec prometheus-pushgateway --web.listen-address=:8080 --persistence.file=
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  replicas: 2
  selector:
    matchLabels:
      app: web
  template:
    metadata:
      labels:
        app: web
    spec:
      terminationGracePeriodSeconds: 15
      containers:
        - name: web
          image: servers:1
          command:
            - sh
            - /app/start.sh
          ports:
            - name: http
              containerPort: 8080
          readinessProbe:
            httpGet:
              path: /-/ready
              port: 8080
            periodSeconds: 1
          lifecycle:
            preStop:
              exec:
                command:
                  - sleep
                  - "3"
          volumeMounts:
            - name: files
              mountPath: /app
      volumes:
        - name: files
          configMap:
            name: files
---
apiVersion: v1
kind: Service
metadata:
  name: web
spec:
  publishNotReadyAddresses: true
  selector:
    app: web
  ports:
    - name: http
      port: 8080
      targetPort: 8080
