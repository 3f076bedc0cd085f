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
    events { worker_connections 512; }
    http {
      access_log off;
      client_body_temp_path /tmp/body;
      proxy_temp_path /tmp/proxy;
      fastcgi_temp_path /tmp/fastcgi;
      uwsgi_temp_path /tmp/uwsgi;
      scgi_temp_path /tmp/scgi;
      keepalive_time 2s;
      server {
        listen unix:/run/app/status.sock;
        location /stub_status { stub_status; }
      }
      server {
        listen 8080;
        location = /healthz { return 200 "ok\n"; }
        location / {
          proxy_pass http://site:8080;
          proxy_connect_timeout 1s;
          proxy_read_timeout 2s;
        }
      }
    }
  site.conf: |
    daemon off;
    user www-data;
    worker_processes 1;
    pid /tmp/nginx.pid;
    error_log stderr warn;
    events { worker_connections 512; }
    http {
      access_log off;
      client_body_temp_path /tmp/body;
      proxy_temp_path /tmp/proxy;
      fastcgi_temp_path /tmp/fastcgi;
      uwsgi_temp_path /tmp/uwsgi;
      scgi_temp_path /tmp/scgi;
      keepalive_time 2s;
      server {
        listen 8080;
        location / { return 200 "welcome\n"; }
      }
    }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: site
spec:
  replicas: 2
  selector:
    matchLabels:
      app: site
  template:
    metadata:
      labels:
        app: site
    spec:
      terminationGracePeriodSeconds: 20
      containers:
      - name: site
        image: servers:1
        command:
        - nginx
        - -e
        - stderr
        - -c
        - /app/site.conf
        resources:
          requests:
            cpu: 10m
        readinessProbe:
          httpGet:
            path: /healthz
            port: 8080
          periodSeconds: 2
          timeoutSeconds: 2
        volumeMounts:
        - name: files
          mountPath: /app
        lifecycle:
          preStop:
            exec:
              command:
              - sh
              - -c
              - sleep 5; kill -QUIT 1; while kill -0 1; do sleep 0.2; done
      volumes:
      - name: files
        configMap:
          name: files
---
apiVersion: v1
kind: Service
metadata:
  name: site
spec:
  selector:
    app: site
  ports:
  - port: 8080
    targetPort: 8080
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: gateway
spec:
  replicas: 2
  selector:
    matchLabels:
      app: gateway
  template:
    metadata:
      labels:
        app: gateway
    spec:
      terminationGracePeriodSeconds: 20
      containers:
      - name: nginx
        image: servers:1
        command:
        - sh
        - -c
        - exec nginx -e stderr -c /app/nginx.conf
        resources:
          requests:
            cpu: 10m
        readinessProbe:
          httpGet:
            path: /healthz
            port: 8080
          periodSeconds: 2
          timeoutSeconds: 2
        volumeMounts:
        - name: files
          mountPath: /app
        - name: run
          mountPath: /run/app
        lifecycle:
          preStop:
            exec:
              command:
              - sh
              - -c
              - sleep 5; kill -QUIT 1; while kill -0 1; do sleep 0.2; done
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
  name: gateway
spec:
  selector:
    app: gateway
  ports:
  - port: 8080
    targetPort: 8080
