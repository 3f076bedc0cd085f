apiVersion: v1
kind: ConfigMap
metadata:
  name: app
data:
  fpm.conf: |
    [global]
    error_log = /proc/self/fd/2
    daemonize = no
    process_control_timeout = 8s
    [www]
    user = www-data
    group = www-data
    listen = 9000
    pm = static
    pm.max_children = 8
    request_terminate_timeout = 30s
    catch_workers_output = yes
  nginx.conf: |
    daemon off;
    user www-data;
    pid /tmp/nginx.pid;
    error_log stderr;
    events {}
    http {
      access_log off;
      client_body_temp_path /tmp/body;
      fastcgi_temp_path /tmp/fastcgi;
      proxy_temp_path /tmp/proxy;
      uwsgi_temp_path /tmp/uwsgi;
      scgi_temp_path /tmp/scgi;
      keepalive_time 2s;
      server {
        listen 8080;
        location / {
          fastcgi_pass 127.0.0.1:9000;
          fastcgi_connect_timeout 1s;
          fastcgi_read_timeout 30s;
          fastcgi_param SCRIPT_FILENAME /app/index.php;
          fastcgi_param REQUEST_METHOD $request_method;
          fastcgi_param REQUEST_URI $request_uri;
        }
      }
    }
  index.php: |
    <?php
    if ($_SERVER['REQUEST_URI'] === '/healthz') {
        exit('ok');
    }

    function slug(string $name): string
    {
        return trim(preg_replace('/[^a-z0-9]+/', '-', strtolower($name)), '-');
    }

    $name = 'Garden Chair, Oak';
    try {
        $redis = new Redis();
        $redis->connect('cache', 6379);
        $slug = $redis->get('slug:17');
        if ($slug === false) {
            $redis->setex('slug:17', 60, $slug = slug($name));
        }
    } catch (RedisException $e) {
        error_log('cache: ' . $e->getMessage());
        $slug = slug($name);
    }
    header('Content-Type: application/json');
    echo json_encode(['id' => 17, 'name' => $name, 'url' => "/p/$slug"]);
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
  strategy:
    rollingUpdate:
      maxUnavailable: 0
      maxSurge: 1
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
        - /usr/sbin/nginx
        - -e
        - stderr
        - -c
        - /app/nginx.conf
        ports:
        - containerPort: 8080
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
        - name: app
          mountPath: /app
        lifecycle:
          preStop:
            exec:
              command:
              - /bin/sh
              - -c
              - sleep 5; kill -QUIT 1; sleep 3
      - name: php
        image: servers:1
        command:
        - /usr/sbin/php-fpm8.2
        - -n
        - -y
        - /app/fpm.conf
        - -d
        - display_errors=0
        - -d
        - log_errors=1
        - -d
        - extension=igbinary
        - -d
        - extension=redis
        ports:
        - containerPort: 9000
        resources:
          requests:
            cpu: 10m
        readinessProbe:
          tcpSocket:
            port: 9000
          periodSeconds: 2
          timeoutSeconds: 2
        volumeMounts:
        - name: app
          mountPath: /app
        lifecycle:
          preStop:
            exec:
              command:
              - /bin/sh
              - -c
              - sleep 8; kill -QUIT 1; sleep 2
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
  strategy:
    rollingUpdate:
      maxUnavailable: 0
      maxSurge: 1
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
        ports:
        - containerPort: 6379
        resources:
          requests:
            cpu: 10m
        readinessProbe:
          tcpSocket:
            port: 6379
          periodSeconds: 2
          timeoutSeconds: 2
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
  name: cache
spec:
  selector:
    app: cache
  ports:
  - port: 6379
    targetPort: 6379
