apiVersion: v1
kind: ConfigMap
metadata: {name: web}
data:
  server.js: |
    const express = require("express"), { Pool } = require("pg");
    const pool = new Pool({ host: "db", user: "postgres", max: 10, connectionTimeoutMillis: 1000, query_timeout: 1000 });
    pool.on("error", (e) => console.error("idle connection:", e.message));
    const app = express();
    let stopping = false;
    app.use((req, res, next) => { if (stopping) res.set("Connection", "close"); next(); });
    app.get("/healthz", (req, res) => res.send("ok"));
    app.get("/", async (req, res) => {
      try {
        const account = await pool.query("select 1001 as id, pg_sleep(0.2)");
        const balance = await pool.query("select $1::int * 3 as amount", [account.rows[0].id]);
        res.json({ id: account.rows[0].id, balance: balance.rows[0].amount });
      } catch (e) {
        console.error(e.message);
        res.status(503).json({ error: "service unavailable" });
      }
    });
    const server = app.listen(8080);
    server.keepAliveTimeout = 75000;
    const drain = async () => {
      stopping = true;
      await new Promise((done) => setTimeout(done, 2000));
      await new Promise((done) => server.close(done));
    };
    process.once("SIGTERM", async () => {
      setTimeout(() => process.exit(1), 12000).unref();
      await pool.end();
      await drain();
      process.exit(0);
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
      terminationGracePeriodSeconds: 20
      containers:
      - name: web
        image: servers:1
        resources:
          requests:
            cpu: 10m
        command:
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
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: db
spec:
  replicas: 1
  selector:
    matchLabels:
      app: db
  template:
    metadata:
      labels:
        app: db
    spec:
      terminationGracePeriodSeconds: 10
      containers:
      - name: db
        image: servers:1
        resources:
          requests:
            cpu: 10m
        command:
        - bash
        - -ec
        - export PATH=/usr/lib/postgresql/15/bin:$PATH; [ -e /data/pg/PG_VERSION ]
          || { initdb -U postgres -N -A trust -D /data/pg; echo 'host all all all
          trust' >> /data/pg/pg_hba.conf; }; exec postgres -D /data/pg -k /tmp -c
          listen_addresses='*' -c shared_buffers=16MB
        ports:
        - containerPort: 5432
        readinessProbe:
          tcpSocket:
            port: 5432
          periodSeconds: 1
        volumeMounts:
        - name: data
          mountPath: /data
        lifecycle:
          preStop:
            exec:
              command:
              - bash
              - -c
              - kill -INT 1
        securityContext:
          runAsUser: 65534
      volumes:
      - name: data
        emptyDir: {}
---
apiVersion: v1
kind: Service
metadata:
  name: db
spec:
  selector:
    app: db
  ports:
  - port: 5432
