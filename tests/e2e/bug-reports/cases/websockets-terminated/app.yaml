apiVersion: v1
kind: ConfigMap
metadata:
  name: sync
data:
  server.js: |
    const http = require("http"), { WebSocketServer } = require("ws");

    const server = http.createServer((req, res) => {
      res.writeHead(req.url === "/healthz" ? 200 : 404, { connection: "close" }).end();
    });
    const wss = new WebSocketServer({ server, path: "/ws", maxPayload: 65536 });

    wss.on("connection", (ws) => {
      ws.alive = true;
      ws.on("pong", () => { ws.alive = true; });
      ws.on("error", (e) => console.error(e.message));
      ws.on("message", (data) => ws.send(JSON.stringify({ type: "sync", received: String(data), serverTime: Date.now() })));
    });

    const heartbeat = setInterval(() => {
      for (const ws of wss.clients) {
        if (!ws.alive) { ws.terminate(); continue; }
        ws.alive = false;
        ws.ping();
      }
    }, 30000);

    let httpClosed;
    const steps = {
      async heartbeat() { clearInterval(heartbeat); },
      async listener() { httpClosed = new Promise((resolve) => server.close(resolve)); },
      async clients() {
        const closed = new Promise((resolve) => wss.close(resolve));
        for (const ws of wss.clients) ws.terminate();
        await closed;
      },
      async http() { await httpClosed; },
    };

    process.once("SIGTERM", async () => {
      for (const [name, step] of Object.entries(steps)) {
        await Promise.race([step(), new Promise((resolve) => setTimeout(resolve, 5000))]);
        console.log("shutdown step finished:", name);
      }
      process.exit(0);
    });

    server.listen(8080);
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: sync
spec:
  replicas: 2
  selector:
    matchLabels:
      app: sync
  strategy:
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  template:
    metadata:
      labels:
        app: sync
    spec:
      terminationGracePeriodSeconds: 20
      containers:
      - name: sync
        image: servers:1
        command:
        - node
        - /app/server.js
        resources:
          requests:
            cpu: 10m
        ports:
        - containerPort: 8080
        readinessProbe:
          periodSeconds: 1
          timeoutSeconds: 2
          httpGet:
            path: /healthz
            port: 8080
        lifecycle:
          preStop:
            exec:
              command:
              - sleep
              - '4'
        env:
        - name: NODE_PATH
          value: /usr/share/nodejs
        volumeMounts:
        - name: app
          mountPath: /app
      volumes:
      - name: app
        configMap:
          name: sync
---
apiVersion: v1
kind: Service
metadata:
  name: sync
spec:
  selector:
    app: sync
  ports:
  - port: 8080
    targetPort: 8080
