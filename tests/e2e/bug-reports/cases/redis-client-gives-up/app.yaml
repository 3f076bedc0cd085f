apiVersion: v1
kind: ConfigMap
metadata:
  name: code
data:
  server.js: |
    const express = require('express');
    const { createClient } = require('redis');

    const redis = createClient({
      url: 'redis://redis:6379',
      disableOfflineQueue: true,
      socket: {
        connectTimeout: 1000,
        reconnectStrategy: (attempt) => (attempt > 10 ? new Error('too many attempts') : 400),
      },
    });
    redis.on('error', (err) => console.error('redis:', err.message));
    redis.connect().catch((err) => {
      console.error('cannot start:', err.message);
      process.exit(1);
    });

    const deadline = (ms) => new Promise((_, reject) => setTimeout(reject, ms, new Error('timed out')));

    const app = express();
    let leaving = false;
    app.use((req, res, next) => {
      if (leaving) res.set('Connection', 'close');
      next();
    });
    app.get('/healthz', (req, res) => res.send('ok'));
    app.get('/', async (req, res) => {
      try {
        res.json({ visits: await Promise.race([redis.incr('visits'), deadline(1500)]) });
      } catch (err) {
        res.status(503).send(err.message);
      }
    });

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
      initContainers:
        - name: wait-for-redis
          image: servers:1
          command:
            - bash
            - "-c"
            - "until timeout 1 bash -c \"</dev/tcp/redis/6379\"; do sleep 0.5; done"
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
  name: redis
spec:
  replicas: 1
  selector:
    matchLabels:
      app: redis
  template:
    metadata:
      labels:
        app: redis
    spec:
      terminationGracePeriodSeconds: 5
      containers:
        - name: redis
          image: servers:1
          command:
            - redis-server
            - "--save"
            - ""
            - "--protected-mode"
            - "no"
            - "--dir"
            - /tmp
          ports:
            - containerPort: 6379
          volumeMounts:
            - name: code
              mountPath: /app
          readinessProbe:
            tcpSocket:
              port: 6379
            periodSeconds: 1
      volumes:
        - name: code
          configMap:
            name: code
---
apiVersion: v1
kind: Service
metadata:
  name: redis
spec:
  selector:
    app: redis
  ports:
    - name: redis
      port: 6379
      targetPort: 6379
