apiVersion: v1
kind: ConfigMap
metadata:
  name: app
data:
  main.py: |
    import time

    def application(env, start):
        if env["PATH_INFO"] != "/healthz":
            time.sleep(0.5)
        start("200 OK", [("Content-Type", "text/plain"), ("Content-Length", "3")])
        return [b"ok\n"]
  uwsgi.ini: |
    [uwsgi]
    plugins = python311
    socket = 127.0.0.1:3031
    wsgi-file = /app/main.py
    master = true
    processes = 28
    need-app = true
    die-on-term = true
    disable-logging = true
  nginx.conf: |
    daemon off;
    user www-data;
    pid /tmp/nginx.pid;
    error_log stderr warn;
    events {}
    http {
      access_log off;
      client_body_temp_path /tmp/n1;
      proxy_temp_path /tmp/n2;
      fastcgi_temp_path /tmp/n3;
      uwsgi_temp_path /tmp/n4;
      scgi_temp_path /tmp/n5;
      server {
        listen 8080;
        location / {
          uwsgi_param REQUEST_METHOD $request_method;
          uwsgi_param PATH_INFO $document_uri;
          uwsgi_param SERVER_PROTOCOL $server_protocol;
          uwsgi_pass 127.0.0.1:3031;
        }
      }
    }
  supervisord.conf: |
    [supervisord]
    nodaemon=true
    user=root
    logfile=/dev/null
    logfile_maxbytes=0
    pidfile=/tmp/supervisord.pid

    [program:uwsgi]
    command=/usr/bin/uwsgi-core --ini /app/uwsgi.ini
    priority=10

    [program:nginx]
    command=/usr/sbin/nginx -e stderr -c /app/nginx.conf
    priority=20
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
            - supervisord
            - "-c"
            - /app/supervisord.conf
          ports:
            - containerPort: 8080
          readinessProbe:
            httpGet:
              path: /healthz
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
