apiVersion: v1
kind: ConfigMap
metadata:
  name: code
data:
  web.js: |
    const express = require('express');
    const app = express();
    let closing = false;
    app.use((req, res, next) => { if (closing) res.set('Connection', 'close'); next(); });
    app.get('/healthz', (req, res) => res.send('ok'));
    const http = require('http');
    app.get('/', (req, res) => {
      http.get('http://127.0.0.1:9000/', { timeout: 2000 }, up => { res.status(up.statusCode); up.pipe(res); })
        .on('timeout', function () { this.destroy(new Error('timeout')); })
        .on('error', e => res.headersSent ? res.destroy() : res.status(502).send(e.message));
    });
    const server = app.listen(8080);
    server.keepAliveTimeout = 120000;
    process.on('SIGTERM', () => {
      closing = true;
      setTimeout(() => server.close(() => process.exit(0)), 1500);
    });
  proxy.js: |
    const proxy = require('http-proxy').createProxyServer({ target: 'http://api:8080', proxyTimeout: 2000 });
    proxy.on('error', (e, req, res) => { res.statusCode = 502; res.end(e.message); });
    const server = require('http').createServer((req, res) =>
      req.url === '/healthz' ? res.end('ok') : proxy.web(req, res)).listen(9000);
    process.on('SIGTERM', () => server.close(() => process.exit(0)));
  api.js: |
    const express = require('express');
    const app = express();
    let closing = false;
    app.use((req, res, next) => { if (closing) res.set('Connection', 'close'); next(); });
    app.get('/healthz', (req, res) => res.send('ok'));
    app.get('/', (req, res) => setTimeout(() => res.send('data'), 20));
    const server = app.listen(8080);
    server.keepAliveTimeout = 120000;
    process.on('SIGTERM', () => {
      closing = true;
      setTimeout(() => server.close(() => process.exit(0)), 1500);
    });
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
      terminationGracePeriodSeconds: 12
      volumes:
      - name: code
        configMap:
          name: code
      containers:
      - name: web
        image: servers:1
        command:
        - "node"
        - "/app/web.js"
        ports:
        - containerPort: 8080
        volumeMounts:
        - name: code
          mountPath: /app
        readinessProbe:
          httpGet:
            path: /healthz
            port: 8080
          periodSeconds: 1
          timeoutSeconds: 2
        lifecycle:
          preStop:
            exec:
              command:
              - sh
              - -c
              - sleep 3
        env:
        - name: NODE_PATH
          value: /usr/share/nodejs
      - name: proxy
        image: servers:1
        command:
        - "node"
        - "/app/proxy.js"
        ports:
        - containerPort: 9000
        volumeMounts:
        - name: code
          mountPath: /app
        readinessProbe:
          httpGet:
            path: /healthz
            port: 9000
          periodSeconds: 1
          timeoutSeconds: 2
        env:
        - name: NODE_PATH
          value: /usr/share/nodejs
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
      terminationGracePeriodSeconds: 12
      volumes:
      - name: code
        configMap:
          name: code
      containers:
      - name: api
        image: servers:1
        command:
        - "node"
        - "/app/api.js"
        ports:
        - containerPort: 8080
        volumeMounts:
        - name: code
          mountPath: /app
        readinessProbe:
          httpGet:
            path: /healthz
            port: 8080
          periodSeconds: 1
          timeoutSeconds: 2
        lifecycle:
          preStop:
            exec:
              command:
              - sh
              - -c
              - sleep 3
        env:
        - name: NODE_PATH
          value: /usr/share/nodejs
---
apiVersion: v1
kind: Service
metadata:
  name: api
spec:
  selector:
    app: api
  ports:
  - name: http
    port: 8080
    targetPort: 8080
