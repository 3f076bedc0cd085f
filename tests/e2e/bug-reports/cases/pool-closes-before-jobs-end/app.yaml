apiVersion: v1
kind: ConfigMap
metadata: {name: code}
data:
  queue.js: |
    const { Pool } = require("pg");
    const sleep = (ms) => new Promise((r) => setTimeout(r, ms));
    const connect = () => new Pool({ host: "db", user: "postgres", max: 4, connectionTimeoutMillis: 2000, query_timeout: 2000 })
      .on("error", (e) => console.error(e.message));

    class Queue {
      pool = connect();
      active = new Set();
      stopped = false;

      async start() {
        for (;;) try { return await this.pool.query("select 1"); } catch { await sleep(500); }
      }

      send(parcel) { return this.pool.query("insert into jobs (parcel) values ($1)", [parcel]); }

      work(teamSize, handler) {
        this.loop = (async () => {
          while (!this.stopped) {
            try {
              await this.pool.query("update jobs set state = 'created' where state = 'active' and started < now() - interval '8 seconds'");
              const { rows } = await this.pool.query(
                "update jobs set state = 'active', started = now() where id in (select id from jobs where state = 'created' order by id limit $1 for update skip locked) returning id, parcel",
                [teamSize - this.active.size]);
              for (const job of rows) {
                const run = handler(job)
                  .then(() => this.pool.query("delete from jobs where id = $1", [job.id]))
                  .catch((e) => console.error("job", job.id, e.message))
                  .finally(() => this.active.delete(run));
                this.active.add(run);
              }
            } catch (e) { console.error(e.message); }
            await sleep(50 + Math.random() * 200);
          }
        })();
      }

      idle() { return Promise.all(this.active); }

      async stop() {
        this.stopped = true;
        await this.loop;
        await this.pool.end();
      }
    }
    module.exports = { Queue, connect, sleep };
  web.js: |
    const express = require("express");
    const { Queue, connect, sleep } = require("./queue");
    const queue = new Queue(), db = connect(), app = express();
    let draining = false;
    app.use((req, res, next) => { if (draining) res.set("Connection", "close"); next(); });
    app.get("/ready", (req, res) => res.send("ok"));
    app.post("/labels/:id([0-9]+)", (req, res) => queue.send(req.params.id).then(() => res.sendStatus(202), () => res.sendStatus(503)));
    app.get("/done/:id([0-9]+)", (req, res) => db.query("select count(*) n from labels where parcel = $1", [req.params.id])
      .then(({ rows: [{ n }] }) => res.status(n === "0" ? 404 : 200).send(n), () => res.sendStatus(503)));
    queue.start().then(() => {
      const server = app.listen(8080);
      server.keepAliveTimeout = 65000;
      process.once("SIGTERM", async () => {
        draining = true;
        await sleep(2000);
        server.close(async () => { await queue.stop(); await db.end(); process.exit(0); });
      });
    });
  worker.js: |
    const http = require("http");
    const { Queue, connect, sleep } = require("./queue");
    const queue = new Queue(), db = connect();
    queue.start().then(() => {
      queue.work(100, async (job) => {
        await sleep(1200); // the carrier's API
        await db.query("insert into labels values ($1)", [job.parcel]);
      });
      http.createServer((req, res) => res.end("ok")).listen(8080);
      process.once("SIGTERM", async () => {
        await queue.stop();
        await queue.idle();
        await db.end();
        process.exit(0);
      });
    });
  db.sh: |
    set -e
    export PATH=$PATH:/usr/lib/postgresql/15/bin
    initdb -D /tmp/pg -U postgres -A trust --no-sync >/dev/null
    echo 'host all all all trust' >> /tmp/pg/pg_hba.conf
    postgres --single -D /tmp/pg postgres < /app/schema.sql >/dev/null
    exec postgres -D /tmp/pg -c listen_addresses='*' -c unix_socket_directories=/tmp -c shared_buffers=16MB
  schema.sql: |
    create table jobs (id bigserial primary key, parcel bigint not null, state text not null default 'created', started timestamptz);
    create table labels (parcel bigint not null);
    create index on labels (parcel);
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: db}
spec:
  replicas: 1
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      terminationGracePeriodSeconds: 20
      enableServiceLinks: false
      volumes: [{name: code, configMap: {name: code}}]
      containers:
        - name: db
          image: servers:1
          command: ["setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups", "bash", "/app/db.sh"]
          resources: {requests: {cpu: 10m}}
          volumeMounts: [{name: code, mountPath: /app}]
          readinessProbe: {tcpSocket: {port: 5432}, periodSeconds: 2, timeoutSeconds: 2}
---
apiVersion: v1
kind: Service
metadata: {name: db}
spec:
  selector: {app: db}
  ports: [{port: 5432}]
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
      terminationGracePeriodSeconds: 20
      enableServiceLinks: false
      volumes: [{name: code, configMap: {name: code}}]
      containers:
        - name: web
          image: servers:1
          command: ["node", "/app/web.js"]
          resources: {requests: {cpu: 10m}}
          volumeMounts: [{name: code, mountPath: /app}]
          readinessProbe: {httpGet: {path: /ready, port: 8080}, periodSeconds: 2, timeoutSeconds: 2}
          lifecycle: {preStop: {exec: {command: [sleep, "4"]}}}
          env: [{name: NODE_PATH, value: /usr/share/nodejs}]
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
metadata: {name: worker}
spec:
  replicas: 2
  selector: {matchLabels: {app: worker}}
  template:
    metadata: {labels: {app: worker}}
    spec:
      terminationGracePeriodSeconds: 20
      enableServiceLinks: false
      volumes: [{name: code, configMap: {name: code}}]
      containers:
        - name: worker
          image: servers:1
          command: ["node", "/app/worker.js"]
          resources: {requests: {cpu: 10m}}
          volumeMounts: [{name: code, mountPath: /app}]
          readinessProbe: {httpGet: {path: /ready, port: 8080}, periodSeconds: 2, timeoutSeconds: 2}
          env: [{name: NODE_PATH, value: /usr/share/nodejs}]
