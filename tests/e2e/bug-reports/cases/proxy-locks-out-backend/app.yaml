apiVersion: v1
kind: ConfigMap
metadata:
  name: app
data:
  backend.js: |
    const fs = require('fs');
    const server = require('http').createServer((req, res) => {
      setTimeout(() => {
        if (fs.existsSync('/tmp/draining')) res.setHeader('Connection', 'close');
        res.end('ok\n');
      }, req.url === '/healthz' ? 0 : 10);
    });
    server.keepAliveTimeout = 120000;
    server.listen(8080);
    process.on('SIGTERM', () => {
      server.close(() => process.exit(0));
      server.closeIdleConnections();
    });
  healthz: |
    up
  httpd.conf: |
    ServerRoot /tmp
    ServerName localhost
    DefaultRuntimeDir /tmp
    PidFile /tmp/httpd.pid
    LoadModule mpm_event_module /usr/lib/apache2/modules/mod_mpm_event.so
    LoadModule authz_core_module /usr/lib/apache2/modules/mod_authz_core.so
    LoadModule alias_module /usr/lib/apache2/modules/mod_alias.so
    LoadModule proxy_module /usr/lib/apache2/modules/mod_proxy.so
    LoadModule proxy_http_module /usr/lib/apache2/modules/mod_proxy_http.so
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
    Alias /healthz /app/healthz
    ProxyPass /healthz !
    ProxyPass / http://backend:8080/ connectiontimeout=1 timeout=3 status=-I
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  replicas: 1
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
            - "apache2"
            - "-f"
            - "/app/httpd.conf"
            - "-DFOREGROUND"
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
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: backend
spec:
  replicas: 1
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  selector:
    matchLabels:
      app: backend
  template:
    metadata:
      labels:
        app: backend
    spec:
      terminationGracePeriodSeconds: 15
      containers:
        - name: backend
          image: servers:1
          command:
            - "node"
            - "/app/backend.js"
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
                  - "touch /tmp/draining; sleep 3"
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
  name: backend
spec:
  selector:
    app: backend
  ports:
    - name: http
      port: 8080
      targetPort: 8080
