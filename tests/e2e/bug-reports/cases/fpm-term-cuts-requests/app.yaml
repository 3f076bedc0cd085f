apiVersion: v1
kind: ConfigMap
metadata:
  name: app
data:
  index.php: |
    <?php
    $end = microtime(true) + 2.8;
    while (microtime(true) < $end) usleep(200000);
    echo "done\n";
  fpm.conf: |
    [global]
    error_log = /proc/self/fd/2
    daemonize = no
    process_control_timeout = 6s
    [www]
    user = www-data
    group = www-data
    listen = 0.0.0.0:9000
    pm = static
    pm.max_children = 90
  nginx.conf: |
    daemon off;
    user www-data;
    pid /tmp/nginx.pid;
    error_log stderr;
    events { worker_connections 2048; }
    http {
      access_log off;
      client_body_temp_path /tmp/client_body;
      proxy_temp_path /tmp/proxy;
      fastcgi_temp_path /tmp/fastcgi;
      uwsgi_temp_path /tmp/uwsgi;
      scgi_temp_path /tmp/scgi;
      server {
        listen 8080;
        location = /health { return 200; }
        location / {
          fastcgi_param SCRIPT_FILENAME /app/index.php;
          fastcgi_param REQUEST_METHOD $request_method;
          fastcgi_pass php:9000;
        }
      }
    }
---
apiVersion: v1
kind: Service
metadata:
  name: php
spec:
  selector:
    app: php
  ports:
  - name: fastcgi
    port: 9000
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: php
spec:
  replicas: 2
  selector:
    matchLabels:
      app: php
  template:
    metadata:
      labels:
        app: php
    spec:
      terminationGracePeriodSeconds: 12
      containers:
      - name: php
        image: servers:1
        workingDir: /app
        command:
        - "/usr/sbin/php-fpm8.2"
        - "-n"
        - "-y"
        - "/app/fpm.conf"
        ports:
        - containerPort: 9000
        readinessProbe:
          tcpSocket:
            port: 9000
          periodSeconds: 1
          timeoutSeconds: 2
        lifecycle:
          preStop:
            exec:
              command:
              - "sh"
              - "-c"
              - "sleep 2"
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
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  replicas: 1
  selector:
    matchLabels:
      app: web
  template:
    metadata:
      labels:
        app: web
    spec:
      terminationGracePeriodSeconds: 10
      containers:
      - name: web
        image: servers:1
        workingDir: /app
        command:
        - "/usr/sbin/nginx"
        - "-e"
        - "stderr"
        - "-c"
        - "/app/nginx.conf"
        ports:
        - containerPort: 8080
        readinessProbe:
          httpGet:
            path: /health
            port: 8080
          periodSeconds: 1
          timeoutSeconds: 2
        lifecycle:
          preStop:
            exec:
              command:
              - "sh"
              - "-c"
              - "sleep 3"
        volumeMounts:
        - name: app
          mountPath: /app
      volumes:
      - name: app
        configMap:
          name: app
