apiVersion: v1
kind: ConfigMap
metadata:
  name: code
data:
  server.js: |
    const express = require('express');
    const http = require('http');
    const httpProxy = require('http-proxy');

    const proxy = httpProxy.createProxyServer({
      target: 'http://api:8080',
      agent: new http.Agent({ keepAlive: true, timeout: 2000 }),
      proxyTimeout: 2000,
    });
    proxy.on('proxyRes', (upstream) => {
      if (leaving) upstream.headers.connection = 'close';
    });
    proxy.on('error', (err, req, res) => {
      console.error('upstream failed:', err.message);
    });

    const app = express();
    let leaving = false;
    app.use((req, res, next) => {
      if (leaving) res.set('Connection', 'close');
      next();
    });
    app.get('/healthz', (req, res) => res.send('ok'));
    app.use((req, res) => proxy.web(req, res));

    const server = app.listen(8080);
    server.keepAliveTimeout = 65000;
    process.on('SIGTERM', () => {
      leaving = true;
      setTimeout(() => server.close(() => process.exit(0)), 2000);
    });
  api.js: |
    const express = require('express');

    const app = express();
    let leaving = false;
    app.use((req, res, next) => {
      if (leaving) res.set('Connection', 'close');
      next();
    });
    app.get('/healthz', (req, res) => res.send('ok'));
    app.get('/', (req, res) => res.json({ items: [] }));

    const server = app.listen(8080);
    server.keepAliveTimeout = 65000;
    process.on('SIGTERM', () => {
      leaving = true;
      setTimeout(() => server.close(() => process.exit(0)), 2000);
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
      terminationGracePeriodSeconds: 15
      containers:
        - name: web
          image: servers:1
          command:
            - node
            - /app/server.js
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
            timeoutSeconds: 3
          lifecycle:
            preStop:
              exec:
                command:
                  - sleep
                  - "3"
      volumes:
        - name: code
          configMap:
            name: code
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
      terminationGracePeriodSeconds: 15
      containers:
        - name: api
          image: servers:1
          command:
            - node
            - /app/api.js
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
            timeoutSeconds: 3
          lifecycle:
            preStop:
              exec:
                command:
                  - sleep
                  - "3"
      volumes:
        - name: code
          configMap:
            name: code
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
