apiVersion: v1
kind: ConfigMap
metadata: {name: code}
data:
  serve.js: |
    const http = require("http");
    module.exports = (handler) => {
      let draining = false;
      const server = http.createServer(async (req, res) => {
        let status = 200, body = { ok: true };
        try {
          if (req.url !== "/healthz") body = await handler(req);
        } catch (e) {
          status = 503;
          body = { error: e.message };
        }
        if (draining) res.setHeader("Connection", "close");
        res.writeHead(status, { "Content-Type": "application/json" }).end(JSON.stringify(body));
      });
      server.keepAliveTimeout = 65000;
      server.listen(8080);
      process.on("SIGTERM", () => {
        draining = true;
        setTimeout(() => {
          server.close(() => process.exit(0));
          server.closeIdleConnections();
        }, 2000);
      });
    };
  main.js: |
    const cluster = require("cluster");
    const { setTimeout: delay } = require("timers/promises");
    const WORKERS = 2, STOP_MS = 1500;
    if (cluster.isPrimary) {
      let stopping = false, alive = 0;
      const fork = () => { alive++; cluster.fork(); };
      const signal = (name) => Object.values(cluster.workers).forEach((w) => w.process.kill(name));
      for (let i = 0; i < WORKERS; i++) fork();
      cluster.on("exit", () => {
        alive--;
        if (!stopping) fork();
        else if (alive === 0) process.exit(0);
      });
      process.on("SIGTERM", () => {
        stopping = true;
        signal("SIGTERM");
        setTimeout(() => signal("SIGKILL"), STOP_MS);
      });
    } else {
      require("./serve.js")(async () => {
        await delay(2000); // collecting the carriers' offers
        return { carrier: "northline", cents: 12900 };
      });
    }
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 2
  strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      terminationGracePeriodSeconds: 20
      volumes: [{name: code, configMap: {name: code}}]
      containers:
      - name: web
        image: servers:1
        command: [node, /app/main.js]
        ports: [{containerPort: 8080}]
        resources: {requests: {cpu: 10m}}
        volumeMounts: [{name: code, mountPath: /app}]
        readinessProbe: {httpGet: {path: /healthz, port: 8080}, periodSeconds: 2, timeoutSeconds: 2}
        lifecycle: {preStop: {exec: {command: [sh, -c, "sleep 4"]}}}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  selector: {app: web}
  ports: [{port: 8080}]
