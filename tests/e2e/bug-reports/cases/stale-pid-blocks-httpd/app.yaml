apiVersion: v1
kind: ConfigMap
metadata:
  name: app
data:
  httpd.conf: |
    ServerRoot /tmp
    ServerName localhost
    DefaultRuntimeDir /tmp
    PidFile /data/run/httpd.pid
    LoadModule mpm_event_module /usr/lib/apache2/modules/mod_mpm_event.so
    LoadModule authz_core_module /usr/lib/apache2/modules/mod_authz_core.so
    LoadModule dir_module /usr/lib/apache2/modules/mod_dir.so
    User www-data
    Group www-data
    Listen 8080
    ErrorLog /dev/stderr
    KeepAliveTimeout 60
    MaxKeepAliveRequests 0
    StartServers 1
    ServerLimit 1
    ThreadsPerChild 64
    MaxRequestWorkers 64
    DocumentRoot /data/www
    DirectoryIndex index.html
  index.html: |
    <h1>News</h1>
  healthz: |
    up
  start.sh: |
    if [ ! -d /data/www ]; then
      mkdir /data/run
      mkdir /data/www
      cp /app/index.html /data/www/
      cp /app/healthz /data/www/
      chmod -R a+rX /data/www
    fi
    apache2 -f /app/httpd.conf -DFOREGROUND &
    httpd=$!
    # The site's background workers, idle here.
    for i in 1 2 3 4 5 6 7 8 9 10; do
      sleep 1000000 &
    done
    trap 'kill -WINCH $httpd; wait $httpd' TERM
    wait $httpd
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  replicas: 2
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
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
            - "sh"
            - "/app/start.sh"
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
                  - "sh"
                  - "-c"
                  - "sleep 3"
          volumeMounts:
            - name: app
              mountPath: /app
            - name: data
              mountPath: /data
      volumes:
        - name: app
          configMap:
            name: app
        - name: data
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
