apiVersion: v1
kind: ConfigMap
metadata:
  name: files
data:
  config.ru: |
    require "sinatra/base"
    require "json"

    class Shelf < Sinatra::Base
      get("/healthz") { "ok" }
      get "/" do
        sleep 0.4 # builds the index
        content_type :json
        JSON.generate(packages: %w[alder birch cedar])
      end
    end

    run Shelf
  puma.rb: |
    bind "tcp://0.0.0.0:3000"
    environment "production"
    threads 2, 16
    raise_exception_on_sigterm false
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
        listen 8080;
        location / {
          proxy_pass http://127.0.0.1:3000;
          proxy_set_header Host $host;
          proxy_connect_timeout 1s;
          proxy_read_timeout 2s;
        }
      }
    }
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
      - name: nginx
        image: servers:1
        command:
        - nginx
        - -e
        - stderr
        - -c
        - /app/nginx.conf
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
      - name: puma
        image: servers:1
        command:
        - puma
        - -C
        - /app/puma.rb
        - /app/config.ru
        resources:
          requests:
            cpu: 10m
        readinessProbe:
          httpGet:
            path: /healthz
            port: 3000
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
              - sleep 6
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
  selector:
    app: web
  ports:
  - port: 8080
    targetPort: 8080
