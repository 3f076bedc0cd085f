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
    const cache = require('redis').createClient({
      url: 'redis://cache:6379',
      socket: { connectTimeout: 1000, reconnectStrategy: () => 500 },
    });
    cache.on('error', e => console.log('cache:', e.message));
    cache.connect().catch(e => console.log(e.message));
    const fromStorage = () => new Promise(done => setTimeout(done, 20, 'document'));
    app.get('/', async (req, res) => {
      let doc = await cache.get('doc').catch(() => null);
      if (!doc) {
        doc = await fromStorage();
        cache.set('doc', doc, { EX: 30 }).catch(() => {});
      }
      res.send(doc);
    });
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
      terminationGracePeriodSeconds: 12
      volumes:
      - name: code
        configMap:
          name: code
      containers:
      - name: redis
        image: servers:1
        command:
        - "redis-server"
        - "--save"
        - ""
        - "--protected-mode"
        - "no"
        - "--dir"
        - "/tmp"
        ports:
        - containerPort: 6379
        volumeMounts:
        - name: code
          mountPath: /app
        readinessProbe:
          tcpSocket:
            port: 6379
          periodSeconds: 1
          timeoutSeconds: 2
---
apiVersion: v1
kind: Service
metadata:
  name: cache
spec:
  selector:
    app: cache
  ports:
  - name: redis
    port: 6379
    targetPort: 6379
