apiVersion: v1
kind: ConfigMap
metadata:
  name: files
data:
  registry.yml: |
    version: 0.1
    log:
      level: error
      accesslog:
        disabled: true
    storage:
      filesystem:
        rootdirectory: /tmp/store
    http:
      addr: :8080
      secret: example
    proxy:
      remoteurl: http://origin:8080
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
        default_type application/json;
        location / {
          return 200 "{}";
        }
        # A distant registry: the answer takes about a second.
        location = /v2/base/tags/list {
          limit_rate 150;
          return 200 '{"name":"base","tags":["stable","testing","nightly"]}';
        }
      }
    }
  start.sh: |
    until curl -fs -m 1 -o /dev/null http://origin:8080/; do sleep 1; done
    exec docker-registry serve /app/registry.yml
---
apiVersion: v1
kind: Service
metadata:
  name: origin
spec:
  selector:
    app: origin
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
  name: origin
spec:
  replicas: 1
  selector:
    matchLabels:
      app: origin
  template:
    metadata:
      labels:
        app: origin
    spec:
      terminationGracePeriodSeconds: 15
      containers:
        - name: origin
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
            - tini
            - "--"
            - sh
            - /app/start.sh
          ports:
            - name: http
              containerPort: 8080
          readinessProbe:
            httpGet:
              path: /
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
