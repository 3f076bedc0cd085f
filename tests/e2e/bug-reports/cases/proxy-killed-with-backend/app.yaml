apiVersion: v1
kind: ConfigMap
metadata:
  name: files
data:
  Caddyfile: |
    {
      admin off
      auto_https off
    }
    :8080 {
      respond /healthz "ok"
      respond "dashboard"
    }
  nginx.conf: |
    daemon off;
    user www-data;
    worker_processes 1;
    pid /tmp/nginx.pid;
    error_log stderr warn;
    events {
      worker_connections 1024;
    }
    http {
      access_log off;
      client_body_temp_path /tmp/client_body;
      proxy_temp_path /tmp/proxy;
      fastcgi_temp_path /tmp/fastcgi;
      uwsgi_temp_path /tmp/uwsgi;
      scgi_temp_path /tmp/scgi;
      server {
        listen 8080;
        location / {
          proxy_pass http://agent:8080;
          proxy_connect_timeout 1s;
          proxy_read_timeout 2s;
        }
      }
    }
---
apiVersion: v1
kind: Service
metadata:
  name: agent
spec:
  selector:
    app: agent
  ports:
    - name: http
      port: 8080
      targetPort: 8080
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
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: agent
spec:
  replicas: 1
  selector:
    matchLabels:
      app: agent
  template:
    metadata:
      labels:
        app: agent
    spec:
      terminationGracePeriodSeconds: 15
      containers:
        - name: agent
          image: servers:1
          command:
            - caddy
            - run
            - "--config"
            - /app/Caddyfile
            - "--adapter"
            - caddyfile
          ports:
            - name: http
              containerPort: 8080
          readinessProbe:
            httpGet:
              path: /healthz
              port: 8080
            periodSeconds: 1
          env:
            - name: HOME
              value: /tmp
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
            - nginx
            - "-e"
            - stderr
            - "-c"
            - /app/nginx.conf
          ports:
            - name: http
              containerPort: 8080
          readinessProbe:
            httpGet:
              path: /
              port: 8080
            periodSeconds: 1
          livenessProbe:
            httpGet:
              path: /
              port: 8080
            periodSeconds: 2
            initialDelaySeconds: 4
            failureThreshold: 3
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
