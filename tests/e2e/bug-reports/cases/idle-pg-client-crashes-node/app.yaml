apiVersion: v1
kind: ConfigMap
metadata:
  name: code
data:
  db.sh: |
    set -e
    bin=/usr/lib/postgresql/15/bin
    [ -d /tmp/pg ] || {
      $bin/initdb -D /tmp/pg -U app -A trust --no-sync --no-locale >/dev/null
      echo 'host all all all trust' >> /tmp/pg/pg_hba.conf
    }
    exec $bin/postgres -D /tmp/pg -k /tmp -c listen_addresses='*' -c shared_buffers=16MB -c fsync=off
  server.js: |
    const express = require('express');
    const { Pool } = require('pg');

    const pool = new Pool({
      host: 'db',
      user: 'app',
      database: 'postgres',
      connectionTimeoutMillis: 1500,
      query_timeout: 1500,
    });

    const app = express();
    let leaving = false;
    app.use((req, res, next) => {
      if (leaving) res.set('Connection', 'close');
      next();
    });
    app.get('/healthz', (req, res) => res.send('ok'));
    app.get('/', async (req, res) => {
      try {
        res.json((await pool.query('select now()')).rows[0]);
      } catch (err) {
        res.status(503).send(err.message);
      }
    });

    const server = app.listen(8080);
    server.keepAliveTimeout = 65000;
    process.on('SIGTERM', () => {
      leaving = true;
      setTimeout(() => server.close(() => process.exit(0)), 2000);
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
      terminationGracePeriodSeconds: 15
      containers:
        - name: web
          image: servers:1
          command:
            - node
            - /app/server.js
          ports:
            - containerPort: 8080
          volumeMounts:
            - name: code
              mountPath: /app
          readinessProbe:
            httpGet:
              path: /healthz
              port: 8080
            periodSeconds: 1
            timeoutSeconds: 3
          lifecycle:
            preStop:
              exec:
                command:
                  - sleep
                  - "3"
      volumes:
        - name: code
          configMap:
            name: code
---
apiVersion: v1
kind: Service
metadata:
  name: web
spec:
  selector:
    app: web
  ports:
    - name: http
      port: 8080
      targetPort: 8080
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
      terminationGracePeriodSeconds: 5
      containers:
        - name: postgres
          image: servers:1
          command:
            - sh
            - /app/db.sh
          ports:
            - containerPort: 5432
          volumeMounts:
            - name: code
              mountPath: /app
          securityContext:
            runAsUser: 65534
            runAsGroup: 65534
          readinessProbe:
            exec:
              command:
                - /usr/lib/postgresql/15/bin/pg_isready
                - "-h"
                - "127.0.0.1"
                - "-U"
                - app
                - "-d"
                - postgres
            periodSeconds: 2
            timeoutSeconds: 3
      volumes:
        - name: code
          configMap:
            name: code
---
apiVersion: v1
kind: Service
metadata:
  name: db
spec:
  selector:
    app: db
  ports:
    - name: postgres
      port: 5432
      targetPort: 5432
