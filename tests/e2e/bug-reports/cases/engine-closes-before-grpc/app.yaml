apiVersion: v1
kind: ConfigMap
metadata:
  name: model
data:
  server.js: |
    const http2 = require("http2"), { fork } = require("child_process"), { once } = require("events");

    class Engine {
      constructor() {
        this.pending = new Map();
        this.next = 0;
        this.child = fork("/app/engine.js");
        this.ready = once(this.child, "message");
        this.child.on("message", (m) => this.pending.get(m.id)?.(null, m.text));
        this.child.on("exit", () => { if (!this.closed) process.exit(1); });
      }
      generate() {
        return new Promise((resolve, reject) => {
          const id = ++this.next;
          const finish = (err, text) => { clearTimeout(timer); this.pending.delete(id); err ? reject(err) : resolve(text); };
          const timer = setTimeout(finish, 2000, new Error("engine timeout"));
          this.pending.set(id, finish);
          this.child.send({ id }, (err) => err && finish(err));
        });
      }
      async close() {
        this.closed = true;
        this.child.disconnect();
        for (const finish of this.pending.values()) finish(new Error("engine channel closed"));
      }
    }

    const engine = new Engine(), sessions = new Set(), server = http2.createServer();
    let serving = true;

    const methods = {
      "/grpc.health.v1.Health/Check": async () => Buffer.from([8, serving ? 1 : 2]),
      "/textgen.Model/Generate": async () => {
        const text = Buffer.from(await engine.generate());
        return Buffer.concat([Buffer.from([10, text.length]), text]);
      },
    };

    server.on("session", (s) => {
      sessions.add(s);
      s.on("close", () => sessions.delete(s));
      // Node destroys a closing session before its last frames are flushed; give them time.
      const destroy = s.destroy.bind(s);
      s.destroy = (...args) => { setTimeout(destroy, 200, ...args); };
    });
    server.on("stream", async (stream, headers) => {
      stream.on("error", () => {}).resume();
      const head = { ":status": 200, "content-type": "application/grpc" };
      const fail = (code, message) => stream.destroyed || stream.respond({ ...head, "grpc-status": code, "grpc-message": message }, { endStream: true });
      const method = methods[headers[":path"]];
      if (!method) return fail(12, "unknown method");
      let message;
      try { message = await method(); } catch (e) { console.error(e.message); return fail(13, e.message); }
      if (stream.destroyed) return;
      const prefix = Buffer.alloc(5);
      prefix.writeUInt32BE(message.length, 1);
      stream.respond(head, { waitForTrailers: true });
      stream.on("wantTrailers", () => stream.sendTrailers({ "grpc-status": 0 }));
      stream.end(Buffer.concat([prefix, message]));
    });

    function stopServer(grace) {
      return new Promise((resolve) => {
        server.close(resolve);
        for (const s of sessions) s.close();
        setTimeout(resolve, grace);
      });
    }

    process.once("SIGTERM", async () => {
      serving = false;
      await engine.close();
      await stopServer(5000);
      process.exit(0);
    });

    engine.ready.then(() => server.listen(8080));
  engine.js: |
    process.on("message", ({ id }) => setTimeout(() => {
      if (process.connected) process.send({ id, text: "completion " + id }, () => {});
    }, 300 + Math.random() * 200));
    process.send({ ready: true });
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: model
spec:
  replicas: 2
  selector:
    matchLabels:
      app: model
  strategy:
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  template:
    metadata:
      labels:
        app: model
    spec:
      terminationGracePeriodSeconds: 20
      containers:
      - name: model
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
          grpc:
            port: 8080
        lifecycle:
          preStop:
            exec:
              command:
              - sleep
              - '4'
        volumeMounts:
        - name: app
          mountPath: /app
      volumes:
      - name: app
        configMap:
          name: model
---
apiVersion: v1
kind: Service
metadata:
  name: model
spec:
  selector:
    app: model
  ports:
  - port: 8080
    targetPort: 8080
