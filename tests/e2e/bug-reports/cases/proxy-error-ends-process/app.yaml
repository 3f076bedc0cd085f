apiVersion: v1
kind: ConfigMap
metadata:
  name: app
data:
  web.js: |
    const http = require("http"), httpProxy = require("http-proxy");
    const proxy = httpProxy.createProxyServer({ target: "http://catalog:8080", proxyTimeout: 2000 });
    let stopping = false;
    proxy.on("proxyRes", (upstream, req) => {
      upstream.headers.connection = stopping ? "close" : req.headers.connection || "keep-alive";
    });
    const server = http.createServer((req, res) => {
      if (req.url === "/healthz") return res.end("ok");
      const deadline = setTimeout(() => { if (!res.headersSent) res.writeHead(504).end("timeout"); }, 2500);
      res.on("close", () => clearTimeout(deadline));
      proxy.web(req, res);
    });
    server.keepAliveTimeout = 120000;
    server.listen(8080);
    process.on("SIGTERM", () => {
      stopping = true;
      setTimeout(() => server.close(() => process.exit(0)), 1000);
    });
  catalog.js: |
    const http = require("http");
    let stopping = false;
    const server = http.createServer((req, res) => {
      const reply = (body) => { if (stopping) res.setHeader("Connection", "close"); res.end(body); };
      if (req.url === "/healthz") return reply("ok");
      setTimeout(() => reply(JSON.stringify({ seeds: ["basil", "kale"] })), 400);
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
        - node
        - /app/web.js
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
        env:
        - name: NODE_PATH
          value: /usr/share/nodejs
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
  name: catalog
spec:
  replicas: 2
  strategy:
    rollingUpdate:
      maxUnavailable: 0
      maxSurge: 1
  selector:
    matchLabels:
      app: catalog
  template:
    metadata:
      labels:
        app: catalog
    spec:
      terminationGracePeriodSeconds: 20
      containers:
      - name: catalog
        image: servers:1
        command:
        - node
        - /app/catalog.js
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
  name: catalog
spec:
  selector:
    app: catalog
  ports:
  - port: 8080
