apiVersion: v1
kind: ConfigMap
metadata: {name: code}
data:
  server.js: |
    const express = require("express"), tasks = require("./tasks");
    const { setTimeout: delay } = require("timers/promises");
    const app = express();
    app.get("/healthz", (req, res) => send(res, 200, { ok: true }));
    app.get("/complete", (req, res) => tasks.run((signal) => delay(1500, "an answer", { signal }))
      .then((text) => send(res, 200, { text }), (e) => send(res, 500, { error: e.message })));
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
  tasks.js: |
    const active = new Set();
    exports.run = async (work) => {
      const controller = new AbortController();
      active.add(controller);
      try { return await work(controller.signal); } finally { active.delete(controller); }
    };
    function cleanup() { for (const controller of active) controller.abort(); }
    process.once("SIGTERM", cleanup);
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
