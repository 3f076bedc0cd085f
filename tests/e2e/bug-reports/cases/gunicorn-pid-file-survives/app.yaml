apiVersion: v1
kind: ConfigMap
metadata: {name: web}
data:
  main.py: |
    import json
    from flask import Flask

    app = Flask(__name__)

    @app.get("/healthz")
    def healthz():
        return "ok"

    @app.get("/")
    def pipelines():
        with open("/project/project.json") as f:
            return json.load(f)
  project.json: |
    {"pipelines": ["orders", "customers"]}
  nginx.conf: |
    daemon off;
    user www-data;
    pid /tmp/nginx.pid;
    error_log stderr;
    events {}
    http {
      access_log off;
      client_body_temp_path /tmp/body;
      proxy_temp_path /tmp/proxy;
      fastcgi_temp_path /tmp/fastcgi;
      uwsgi_temp_path /tmp/uwsgi;
      scgi_temp_path /tmp/scgi;
      server {
        listen 8080;
        keepalive_time 2s;
        location / {
          proxy_pass http://127.0.0.1:5000;
          proxy_connect_timeout 1s;
          proxy_read_timeout 2s;
        }
      }
    }
  start.sh: |
    #!/bin/bash
    set -e
    [ -e /project/project.json ] || cp /app/project.json /project/
    gunicorn -b 127.0.0.1:5000 --threads 4 --graceful-timeout 10 --pid /project/gunicorn.pid main:app &
    api=$!
    nginx -e stderr -c /app/nginx.conf &
    front=$!
    trap 'kill -QUIT $front; wait $front; kill -TERM $api; wait $api; exit 0' TERM
    wait -n
    exit 1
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
      terminationGracePeriodSeconds: 20
      containers:
      - name: web
        image: servers:1
        resources:
          requests:
            cpu: 10m
        command:
        - bash
        - /app/start.sh
        workingDir: /app
        env: []
        ports:
        - containerPort: 8080
        startupProbe:
          httpGet:
            path: /healthz
            port: 8080
          periodSeconds: 1
          failureThreshold: 60
        readinessProbe:
          httpGet:
            path: /healthz
            port: 8080
          periodSeconds: 1
          failureThreshold: 3
        livenessProbe:
          httpGet:
            path: /healthz
            port: 8080
          periodSeconds: 2
          timeoutSeconds: 2
          failureThreshold: 3
        lifecycle:
          preStop:
            exec:
              command:
              - sleep
              - '4'
        volumeMounts:
        - name: code
          mountPath: /app
        - name: project
          mountPath: /project
      volumes:
      - name: code
        configMap:
          name: web
      - name: project
        emptyDir: {}
---
apiVersion: v1
kind: Service
metadata:
  name: web
spec:
  selector:
    app: web
  ports:
  - port: 8080
