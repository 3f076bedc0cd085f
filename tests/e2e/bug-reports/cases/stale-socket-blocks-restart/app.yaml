apiVersion: v1
kind: ConfigMap
metadata:
  name: files
data:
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
        location = /healthz {
          return 200 "ok\n";
        }
        location / {
          return 200 "welcome\n";
        }
      }
      server {
        listen unix:/var/lib/nginx/status.sock;
        location / {
          stub_status;
        }
      }
    }
  start.sh: |
    set -e
    exec nginx -e stderr -c /app/nginx.conf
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
              path: /healthz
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
            - name: run
              mountPath: /var/lib/nginx
      volumes:
        - name: files
          configMap:
            name: files
        - name: run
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
    - name: http
      port: 8080
      targetPort: 8080
