apiVersion: v1
kind: ConfigMap
metadata:
  name: code
data:
  server.js: |
    const express = require('express');

    const app = express();
    app.get('/healthz', (req, res) => res.send('ok'));
    app.get('/', (req, res) => setTimeout(() => res.send('done'), 800));

    const server = app.listen(8080);
    server.keepAliveTimeout = 65000;
    process.on('SIGTERM', () => {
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
      terminationGracePeriodSeconds: 10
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
