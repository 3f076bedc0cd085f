apiVersion: v1
kind: ConfigMap
metadata:
  name: directory-2-4-0
data:
  directory.py: |
    from flask import Flask, jsonify

    app = Flask(__name__)
    SPACES = [{"id": 1, "name": "staging"}, {"id": 2, "name": "production"}]


    @app.get("/healthz")
    def health():
        return "ok"


    @app.get("/spaces")
    def spaces():
        return jsonify(release="2.4.0", spaces=SPACES)
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: api
spec:
  replicas: 2
  strategy:
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  selector:
    matchLabels: {app: api}
  template:
    metadata:
      labels:
        app: api
        app.kubernetes.io/name: directory
        app.kubernetes.io/version: "2.4.0"
    spec:
      terminationGracePeriodSeconds: 20
      containers:
        - name: api
          image: servers:1
          command: [gunicorn, --bind, "0.0.0.0:8080", --workers, "2", --preload, --graceful-timeout, "10", --chdir, /app, "directory:app"]
          ports:
            - {name: http, containerPort: 8080}
          readinessProbe:
            httpGet: {path: /healthz, port: http}
            initialDelaySeconds: 3
            periodSeconds: 1
            timeoutSeconds: 2
          lifecycle:
            preStop:
              exec:
                command: [sleep, "5"]
          resources:
            requests: {cpu: 10m}
          volumeMounts:
            - {name: code, mountPath: /app}
      volumes:
        - name: code
          configMap: {name: directory-2-4-0}
---
apiVersion: v1
kind: Service
metadata:
  name: api
spec:
  selector:
    app: api
    app.kubernetes.io/name: directory
    app.kubernetes.io/version: "2.4.0"
  ports:
    - {name: http, port: 8080, targetPort: http}
