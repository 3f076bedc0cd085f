apiVersion: v1
kind: ConfigMap
metadata: {name: web}
data:
  server.js: |
    const express = require("express"), { randomUUID } = require("crypto");
    const app = express();
    app.get("/healthz", (req, res) => res.send("ok"));
    // Workers poll for tasks; a poll is held briefly before it is answered.
    app.get("/", (req, res) => setTimeout(() => res.json({ poll: randomUUID(), tasks: [] }), 1800));
    const server = app.listen(8080);
    server.keepAliveTimeout = 75000;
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
      terminationGracePeriodSeconds: 20
      containers:
      - name: web
        image: servers:1
        resources:
          requests:
            cpu: 10m
        command:
        - tini
        - --
        - node
        - server.js
        workingDir: /app
        env:
        - name: NODE_PATH
          value: /usr/share/nodejs
        ports:
        - containerPort: 8080
        startupProbe:
          httpGet:
            path: /healthz
            port: 8080
          periodSeconds: 1
          failureThreshold: 60
        readinessProbe:
          httpGet:
            path: /healthz
            port: 8080
          periodSeconds: 1
          failureThreshold: 3
        livenessProbe:
          httpGet:
            path: /healthz
            port: 8080
          periodSeconds: 2
          timeoutSeconds: 2
          failureThreshold: 3
        lifecycle:
          preStop:
            exec:
              command:
              - sleep
              - '4'
        volumeMounts:
        - name: code
          mountPath: /app
      volumes:
      - name: code
        configMap:
          name: web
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
