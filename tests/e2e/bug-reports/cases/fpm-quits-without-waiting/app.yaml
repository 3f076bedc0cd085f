apiVersion: v1
kind: ConfigMap
metadata:
  name: app
data:
  index.php: |
    <?php
    if ($_SERVER['REQUEST_URI'] !== '/healthz') {
        // The work; a signal must not shorten it.
        for ($end = microtime(true) + 1.5; microtime(true) < $end;) usleep(250000);
    }
    echo "ok\n";
  quit-on-term.sh: |
    # Stands in for an image's STOPSIGNAL SIGQUIT.
    "$@" &
    child=$!
    trap 'kill -QUIT $child; wait $child; exit' TERM
    wait $child
  fpm.conf: |
    [global]
    daemonize = no
    error_log = /tmp/fpm.log

    [www]
    user = www-data
    group = www-data
    listen = 127.0.0.1:9000
    pm = static
    pm.max_children = 70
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
          fastcgi_param SCRIPT_FILENAME /app/index.php;
          fastcgi_param REQUEST_METHOD $request_method;
          fastcgi_param REQUEST_URI $request_uri;
          fastcgi_pass 127.0.0.1:9000;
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
      terminationGracePeriodSeconds: 15
      containers:
        - name: php
          image: servers:1
          workingDir: /app
          command:
            - sh
            - /app/quit-on-term.sh
            - php-fpm8.2
            - "-n"
            - "-y"
            - /app/fpm.conf
          ports:
            - containerPort: 9000
          lifecycle:
            preStop:
              exec:
                command:
                  - sleep
                  - "3.5"
          resources:
            requests:
              cpu: 10m
              memory: 32Mi
          volumeMounts:
            - name: app
              mountPath: /app
        - name: nginx
          image: servers:1
          workingDir: /app
          command:
            - sh
            - /app/quit-on-term.sh
            - nginx
            - "-e"
            - stderr
            - "-c"
            - /app/nginx.conf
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
