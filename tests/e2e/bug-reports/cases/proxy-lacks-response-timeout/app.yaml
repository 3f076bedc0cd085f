apiVersion: v1
kind: ConfigMap
metadata:
  name: web
data:
  Caddyfile: |
    {
      admin off
      auto_https off
      grace_period 8s
    }
    :8080 {
      handle /healthz {
        respond "ok"
      }
      handle {
        reverse_proxy api:8080 {
          transport http {
            dial_timeout 500ms
            keepalive 30s
          }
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
      - name: web
        image: servers:1
        command:
        - caddy
        - run
        - --config
        - /app/Caddyfile
        - --adapter
        - caddyfile
        ports:
        - containerPort: 8080
        resources:
          requests:
            cpu: 10m
        readinessProbe:
          httpGet:
            path: /healthz
            port: 8080
          periodSeconds: 1
          timeoutSeconds: 2
        volumeMounts:
        - name: app
          mountPath: /app
        env:
        - name: HOME
          value: /tmp
        lifecycle:
          preStop:
            exec:
              command:
              - sleep
              - '3'
      volumes:
      - name: app
        configMap:
          name: web
  strategy:
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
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
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: api
data:
  server.js: |
    const http = require("http");
    let stopping = false;
    const server = http.createServer((req, res) => {
      if (stopping) res.setHeader("Connection", "close");
      res.end(req.url === "/healthz" ? "ok" : JSON.stringify({ items: ["north", "south"], from: process.env.HOSTNAME }));
    });
    server.keepAliveTimeout = 65000;
    server.listen(8080);
    process.on("SIGTERM", () => {
      stopping = true;
      setTimeout(() => server.close(() => process.exit(0)), 1000);
    });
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
  template:
    metadata:
      labels:
        app: api
    spec:
      terminationGracePeriodSeconds: 15
      containers:
      - name: api
        image: servers:1
        command:
        - node
        - /app/server.js
        ports:
        - containerPort: 8080
        resources:
          requests:
            cpu: 10m
        readinessProbe:
          httpGet:
            path: /healthz
            port: 8080
          periodSeconds: 1
          timeoutSeconds: 2
        volumeMounts:
        - name: app
          mountPath: /app
        lifecycle:
          preStop:
            exec:
              command:
              - sleep
              - '3'
      volumes:
      - name: app
        configMap:
          name: api
  strategy:
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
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
