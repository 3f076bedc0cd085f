apiVersion: v1
kind: ConfigMap
metadata:
  name: files
data:
  index.php: |
    <?php
    $options = ['host' => 'cache', 'connection_timeout' => 0.3, 'read_write_timeout' => 0.3];

    function client(array $o): Redis {
        $redis = new Redis();
        $redis->connect($o['host'], 6379, $o['connection_timeout']);
        return $redis;
    }

    if ($_SERVER['REQUEST_URI'] === '/healthz') {
        exit("ok\n");
    }
    try {
        $views = client($options)->incr('views');
        echo "wishlist, viewed $views times\n";
    } catch (RedisException $e) {
        error_log($e->getMessage());
        http_response_code(503);
        echo "unavailable\n";
    }
  fpm.conf: |
    [global]
    daemonize = no
    error_log = /proc/self/fd/2
    process_control_timeout = 5s
    [www]
    user = www-data
    group = www-data
    listen = 9000
    pm = static
    pm.max_children = 6
    catch_workers_output = yes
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
          fastcgi_pass 127.0.0.1:9000;
          fastcgi_param SCRIPT_FILENAME /app/index.php;
          fastcgi_param REQUEST_METHOD $request_method;
          fastcgi_param REQUEST_URI $request_uri;
          fastcgi_connect_timeout 1s;
          fastcgi_read_timeout 15s;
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
        lifecycle:
          preStop:
            exec:
              command:
              - sh
              - -c
              - sleep 5; kill -QUIT 1; while kill -0 1; do sleep 0.2; done
      - name: php
        image: servers:1
        command:
        - php-fpm8.2
        - -F
        - -y
        - /app/fpm.conf
        - -n
        - -d
        - extension=igbinary
        - -d
        - extension=redis
        resources:
          requests:
            cpu: 10m
        readinessProbe:
          tcpSocket:
            port: 9000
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
              - sleep 8; kill -QUIT 1; while kill -0 1; do sleep 0.2; done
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
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: cache
spec:
  replicas: 1
  selector:
    matchLabels:
      app: cache
  template:
    metadata:
      labels:
        app: cache
    spec:
      terminationGracePeriodSeconds: 20
      containers:
      - name: redis
        image: servers:1
        command:
        - redis-server
        - --save
        - ''
        - --protected-mode
        - 'no'
        - --dir
        - /tmp
        resources:
          requests:
            cpu: 10m
        readinessProbe:
          tcpSocket:
            port: 6379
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
              - sleep 2
      volumes:
      - name: files
        configMap:
          name: files
---
apiVersion: v1
kind: Service
metadata:
  name: cache
spec:
  selector:
    app: cache
  ports:
  - port: 6379
    targetPort: 6379
