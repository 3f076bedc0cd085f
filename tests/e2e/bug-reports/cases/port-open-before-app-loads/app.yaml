apiVersion: v1
kind: ConfigMap
metadata:
  name: app
data:
  main.py: |
    import time
    from flask import Flask

    time.sleep(8)  # imports and configuration
    app = Flask(__name__)

    @app.get("/healthz")
    def healthz():
        return "ok"

    @app.get("/")
    def index():
        time.sleep(0.01)
        return {"status": "ok"}
  gunicorn.conf.py: |
    bind = "0.0.0.0:8080"
    workers = 2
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
          workingDir: /app
          command:
            - gunicorn
            - "-c"
            - /app/gunicorn.conf.py
            - main:app
          ports:
            - containerPort: 8080
          readinessProbe:
            tcpSocket:
              port: 8080
            periodSeconds: 1
            timeoutSeconds: 2
            failureThreshold: 3
          lifecycle:
            preStop:
              exec:
                command:
                  - sleep
                  - "3"
          resources:
            requests:
              cpu: 10m
              memory: 32Mi
          volumeMounts:
            - name: app
              mountPath: /app
      volumes:
        - name: app
          configMap:
            name: app
---
apiVersion: v1
kind: Service
metadata:
  name: web
spec:
  selector:
    app: web
  ports:
    - name: http
      port: 8080
      targetPort: 8080
