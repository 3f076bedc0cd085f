apiVersion: apps/v1
kind: Deployment
metadata:
  name: db
spec:
  replicas: 1
  strategy: {type: Recreate}
  selector:
    matchLabels: {app: db}
  template:
    metadata:
      labels: {app: db}
    spec:
      terminationGracePeriodSeconds: 15
      containers:
        - name: postgres
          image: servers:1
          command:
            - bash
            - -ec
            - |
              export PATH=/usr/lib/postgresql/15/bin:$PATH
              as="setpriv --reuid postgres --regid $(id -g postgres) --clear-groups"
              install -d -o postgres -m 700 /data/pg
              if [ ! -e /data/pg/PG_VERSION ]; then
                $as initdb -D /data/pg -A trust --no-sync
                echo 'host all all all trust' >> /data/pg/pg_hba.conf
              fi
              exec $as postgres -D /data/pg -k /tmp -c listen_addresses='*' -c shared_buffers=16MB
          ports:
            - containerPort: 5432
          readinessProbe:
            exec:
              command: [/usr/lib/postgresql/15/bin/pg_isready, -h, 127.0.0.1, -U, postgres]
            periodSeconds: 2
            timeoutSeconds: 3
          resources:
            requests: {cpu: 10m}
          volumeMounts:
            - {name: data, mountPath: /data}
      volumes:
        - name: data
          emptyDir: {}
---
apiVersion: v1
kind: Service
metadata:
  name: db
spec:
  selector: {app: db}
  ports:
    - {port: 5432}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: gateway-1-5-0
data:
  migrate.js: |
    const { Client } = require("pg");
    const steps = [
      `CREATE TABLE teams (id int PRIMARY KEY, alias text NOT NULL);
       CREATE TABLE api_keys (token text PRIMARY KEY, team_id int REFERENCES teams, models text[] NOT NULL);
       INSERT INTO teams VALUES (1, 'public');
       INSERT INTO api_keys VALUES ('demo', 1, '{small,large}')`,
      `ALTER TABLE api_keys ADD COLUMN routing jsonb`,
    ];
    async function connect() {
      for (;;) {
        const db = new Client({ connectionString: process.env.DATABASE_URL, connectionTimeoutMillis: 2000 });
        try { await db.connect(); return db; }
        catch (e) { console.log("waiting for the database:", e.message); await new Promise((r) => setTimeout(r, 1000)); }
      }
    }
    (async () => {
      const db = await connect();
      await db.query("BEGIN");
      await db.query("SELECT pg_advisory_xact_lock(7)");
      await db.query("CREATE TABLE IF NOT EXISTS migrations (step int PRIMARY KEY)");
      for (const [i, sql] of steps.entries()) {
        const { rowCount } = await db.query("INSERT INTO migrations VALUES ($1) ON CONFLICT DO NOTHING", [i]);
        if (rowCount) await db.query(sql);
      }
      await db.query("COMMIT");
      await db.end();
    })();
  server.js: |
    const express = require("express"), { Pool } = require("pg");
    const prepare = process.env.DB_PREPARED_STATEMENTS !== "false";
    const pool = new Pool({ connectionString: process.env.DATABASE_URL, max: 5, connectionTimeoutMillis: 2000, query_timeout: 2000 });
    pool.on("error", (e) => console.error("idle connection:", e.message));
    pool.on("connect", (c) => c.on("error", (e) => console.error("connection:", e.message)));

    async function query(name, text, values) {
      const client = await pool.connect();
      let broken = false;
      try { return await client.query({ name: prepare ? name : undefined, text, values }); }
      catch (e) { broken = e.severity !== "ERROR"; throw e; }
      finally { client.release(broken); }
    }

    let stopping = false;
    const app = express();
    app.use((req, res, next) => { if (stopping) res.set("Connection", "close"); next(); });
    app.get("/healthz", (req, res) => res.send("ok"));
    app.get("/models", async (req, res) => {
      try {
        const { rows: [key] } = await query("key",
          "SELECT k.*, t.alias FROM api_keys k JOIN teams t ON t.id = k.team_id WHERE k.token = $1",
          [req.get("x-api-key") || "demo"]);
        if (!key) return res.sendStatus(401);
        res.json({ team: key.alias, models: key.models, routing: key.routing || {} });
      } catch (e) { console.error(e.message); res.sendStatus(500); }
    });
    const server = app.listen(8080);
    server.keepAliveTimeout = 65000;
    process.on("SIGTERM", () => {
      stopping = true;
      setTimeout(() => server.close(() => pool.end().then(() => process.exit(0))), 2000);
    });
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: gateway
spec:
  replicas: 2
  strategy:
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  selector:
    matchLabels: {app: gateway}
  template:
    metadata:
      labels: {app: gateway}
    spec:
      terminationGracePeriodSeconds: 20
      initContainers:
        - name: migrate
          image: servers:1
          command: [node, /app/migrate.js]
          env:
            - {name: NODE_PATH, value: /usr/share/nodejs}
            - {name: DATABASE_URL, value: "postgres://postgres@db/postgres"}
          resources:
            requests: {cpu: 10m}
          volumeMounts:
            - {name: code, mountPath: /app}
      containers:
        - name: gateway
          image: servers:1
          command: [node, /app/server.js]
          env:
            - {name: NODE_PATH, value: /usr/share/nodejs}
            - {name: DATABASE_URL, value: "postgres://postgres@db/postgres"}
            - {name: DB_PREPARED_STATEMENTS, value: "true"}
          ports:
            - {name: http, containerPort: 8080}
          readinessProbe:
            httpGet: {path: /healthz, port: http}
            periodSeconds: 1
            timeoutSeconds: 2
          lifecycle:
            preStop:
              exec:
                command: [sleep, "5"]
          resources:
            requests: {cpu: 10m}
          volumeMounts:
            - {name: code, mountPath: /app}
      volumes:
        - name: code
          configMap: {name: gateway-1-5-0}
---
apiVersion: v1
kind: Service
metadata:
  name: gateway
spec:
  selector: {app: gateway}
  ports:
    - {name: http, port: 8080, targetPort: http}
