apiVersion: v1
kind: ConfigMap
metadata:
  name: app
data:
  start.sh: |
    set -e
    dns=$(grep -m1 ^nameserver /etc/resolv.conf | cut -d' ' -f2)
    domain=$(grep -m1 ^search /etc/resolv.conf | cut -d' ' -f2)
    until getent hosts "api.$domain" >/dev/null; do sleep 1; done
    sed "s/@DNS@/$dns/; s/@DOMAIN@/$domain/" /app/nginx.conf > /tmp/nginx.conf
    exec /usr/sbin/nginx -e stderr -c /tmp/nginx.conf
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
      resolver @DNS@ valid=1s ipv6=off;
      resolver_timeout 1s;
      server {
        listen 8080;
        location = /healthz { return 200 "ok"; }
        location /api/ {
          proxy_connect_timeout 500ms;
          proxy_read_timeout 1s;
          proxy_next_upstream_tries 2;
          proxy_pass http://api.@DOMAIN@:8080;
        }
      }
    }
  api.js: |
    const server = require("http").createServer((req, res) => {
      res.setHeader("Content-Type", "application/json");
      res.end(JSON.stringify(req.url === "/healthz" ? { ok: true } : [{ id: 1, title: "Opening hours" }]));
    }).listen(8080);
    process.on("SIGTERM", () => server.close(() => process.exit(0)));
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
        - bash
        - /app/start.sh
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
  name: api
spec:
  replicas: 2
  selector:
    matchLabels:
      app: api
  strategy:
    rollingUpdate:
      maxUnavailable: 0
      maxSurge: 1
  template:
    metadata:
      labels:
        app: api
    spec:
      terminationGracePeriodSeconds: 20
      containers:
      - name: api
        image: servers:1
        command:
        - node
        - /app/api.js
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
              - sleep 8
      volumes:
      - name: app
        configMap:
          name: app
---
apiVersion: v1
kind: Service
metadata:
  name: api
spec:
  selector:
    app: api
  ports:
  - port: 8080
    targetPort: 8080
  clusterIP: None
