apiVersion: v1
kind: ConfigMap
metadata: {name: code}
data:
  server.js: |
    const express = require("express"), { createClient } = require("redis");
    let connection;
    async function open() {
      let established = false;
      const client = createClient({
        url: "redis://store:6379",
        disableOfflineQueue: true,
        socket: { connectTimeout: 1000, reconnectStrategy: () => established ? 500 : new Error("store unreachable") },
      });
      client.on("error", (e) => console.error("redis:", e.message));
      await client.connect();
      established = true;
      return client;
    }
    function redis() {
      connection ??= open();
      return connection;
    }
    const within = (ms, work) => new Promise((resolve, reject) => {
      const timer = setTimeout(() => reject(new Error("timeout")), ms);
      work.then(resolve, reject).finally(() => clearTimeout(timer));
    });
    const app = express();
    app.get("/healthz", (req, res) => send(res, 200, { ok: true }));
    app.get("/stream", (req, res) => within(1500, redis().then((r) => r.incr("stream:offset")))
      .then((offset) => send(res, 200, { offset }), (e) => send(res, 503, { error: e.message })));
    const server = app.listen(8080);
    server.keepAliveTimeout = 30000;
    let closing = false;
    process.on("SIGTERM", () => {
      closing = true;
      // Busy connections end with their next response; quiet ones are dropped afterwards.
      setTimeout(() => server.close(() => process.exit(0)), 3000);
    });
    function send(res, status, body) {
      if (closing) res.set("Connection", "close");
      res.status(status).json(body);
    }
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      terminationGracePeriodSeconds: 15
      containers:
      - name: web
        image: servers:1
        command: ["node", "server.js"]
        workingDir: /app
        env: [{name: NODE_PATH, value: /usr/share/nodejs}]
        ports: [{containerPort: 8080}]
        resources: {requests: {cpu: 10m}}
        readinessProbe: {httpGet: {path: /healthz, port: 8080}, periodSeconds: 1, timeoutSeconds: 2}
        lifecycle: {preStop: {exec: {command: [sleep, "4"]}}}
        volumeMounts: [{name: code, mountPath: /app}]
      volumes: [{name: code, configMap: {name: code}}]
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  selector: {app: web}
  ports: [{port: 8080}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: store}
spec:
  replicas: 1
  selector: {matchLabels: {app: store}}
  template:
    metadata: {labels: {app: store}}
    spec:
      terminationGracePeriodSeconds: 15
      containers:
      - name: store
        image: servers:1
        command: ["redis-server", "--save", "", "--protected-mode", "no"]
        workingDir: /tmp
        env: [{name: NODE_PATH, value: /usr/share/nodejs}]
        ports: [{containerPort: 6379}]
        resources: {requests: {cpu: 10m}}
        readinessProbe: {tcpSocket: {port: 6379}, initialDelaySeconds: 10, periodSeconds: 1, timeoutSeconds: 2}
        volumeMounts: [{name: code, mountPath: /app}]
      volumes: [{name: code, configMap: {name: code}}]
---
apiVersion: v1
kind: Service
metadata: {name: store}
spec:
  selector: {app: store}
  ports: [{port: 6379}]
