apiVersion: v1
kind: ConfigMap
metadata: {name: code}
data:
  main.js: |
    const cluster = require('cluster');
    if (cluster.isPrimary) {
      let respawn = true;
      for (let i = 0; i < 2; i++) cluster.fork();
      cluster.on('exit', (worker, code) => {
        console.log('worker', worker.process.pid, 'exited with', code);
        if (respawn) cluster.fork();
      });
    } else {
      require('/app/worker.js');
    }
  worker.js: |
    const express = require('express');
    const app = express();
    let draining = false;
    app.use((req, res, next) => { if (draining) res.set('Connection', 'close'); next(); });
    app.get('/healthz', (req, res) => res.send('ok'));
    app.get('/courses', (req, res) => {
      setTimeout(() => res.json([{ id: 1, title: 'Algebra' }]), 400);
    });
    const server = app.listen(8080);
    server.keepAliveTimeout = 65000;
    process.on('SIGTERM', () => {
      draining = true;
      setTimeout(() => server.close(() => process.exit(0)), 2000);
      setTimeout(() => process.exit(1), 10000).unref();
    });
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 2
  strategy: {rollingUpdate: {maxUnavailable: 0, maxSurge: 1}}
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      terminationGracePeriodSeconds: 20
      volumes: [{name: code, configMap: {name: code}}]
      containers:
      - name: web
        image: servers:1
        command: ["tini", "--", "node", "/app/main.js"]
        ports: [{containerPort: 8080}]
        resources: {requests: {cpu: 10m}}
        volumeMounts: [{name: code, mountPath: /app}]
        readinessProbe: {httpGet: {path: /healthz, port: 8080}, periodSeconds: 2, timeoutSeconds: 2}
        env: [{name: NODE_PATH, value: /usr/share/nodejs}]
        lifecycle: {preStop: {exec: {command: ["sleep", "3"]}}}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  selector: {app: web}
  ports: [{port: 8080}]
