apiVersion: v1
kind: ConfigMap
metadata:
  name: app
data:
  Caddyfile: |
    {
      admin off
      auto_https off
      grace_period 200ms
    }
    :8080 {
      handle /healthz {
        respond "ok"
      }
      handle {
        reverse_proxy render:8080 {
          transport http {
            dial_timeout 1s
            response_header_timeout 2500ms
            keepalive off
          }
        }
      }
    }
  render.js: |
    const http = require("http");
    let stopping = false;
    const server = http.createServer((req, res) => {
      const reply = (body) => { if (stopping) res.setHeader("Connection", "close"); res.end(body); };
      if (req.url === "/healthz") return reply("ok");
      setTimeout(() => reply(JSON.stringify({ floor: 3, rooms: 14 })), 2000);
    });
    server.keepAliveTimeout = 120000;
    server.listen(8080);
    process.on("SIGTERM", () => {
      stopping = true;
      setTimeout(() => server.close(() => process.exit(0)), 1000);
    });
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  replicas: 2
  strategy:
    rollingUpdate:
      maxUnavailable: 0
      maxSurge: 1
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
          periodSeconds: 2
          timeoutSeconds: 2
        lifecycle:
          preStop:
            exec:
              command:
              - sleep
              - '3'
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
  - port: 8080
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: render
spec:
  replicas: 2
  strategy:
    rollingUpdate:
      maxUnavailable: 0
      maxSurge: 1
  selector:
    matchLabels:
      app: render
  template:
    metadata:
      labels:
        app: render
    spec:
      terminationGracePeriodSeconds: 20
      containers:
      - name: render
        image: servers:1
        command:
        - node
        - /app/render.js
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
        lifecycle:
          preStop:
            exec:
              command:
              - sleep
              - '3'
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
  name: render
spec:
  selector:
    app: render
  ports:
  - port: 8080
