apiVersion: v1
kind: ConfigMap
metadata: {name: code}
data:
  main.py: |
    import psycopg2
    from flask import Flask

    app = Flask(__name__)
    conn = None

    def database():
        global conn
        if conn is None:
            conn = psycopg2.connect(host="db", user="postgres", connect_timeout=2,
                                    tcp_user_timeout=2000, options="-c statement_timeout=1500")
            conn.autocommit = True
        return conn

    @app.get("/healthz")
    def healthz():
        return "ok"

    @app.get("/instances")
    def instances():
        try:
            with database().cursor() as cur:
                cur.execute("select datname from pg_database")
                return {"instances": [row[0] for row in cur]}
        except psycopg2.Error as e:
            return {"error": str(e)}, 503
  db.sh: |
    set -e
    PATH=/usr/lib/postgresql/15/bin:$PATH
    initdb -D /tmp/data -A trust -U postgres --no-sync
    echo "host all all all trust" >> /tmp/data/pg_hba.conf
    exec postgres -D /tmp/data -c listen_addresses='*' -c unix_socket_directories=/tmp -c shared_buffers=16MB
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
        command: ["gunicorn", "--bind", "0.0.0.0:8080", "--workers", "2", "--graceful-timeout", "8", "main:app"]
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
metadata: {name: db}
spec:
  replicas: 1
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      terminationGracePeriodSeconds: 15
      containers:
      - name: db
        image: servers:1
        command: ["setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups", "bash", "/app/db.sh"]
        workingDir: /tmp
        env: [{name: NODE_PATH, value: /usr/share/nodejs}]
        ports: [{containerPort: 5432}]
        resources: {requests: {cpu: 10m}}
        readinessProbe: {tcpSocket: {port: 5432}, periodSeconds: 1, timeoutSeconds: 2}
        lifecycle: {preStop: {exec: {command: [bash, -c, "kill -INT 1"]}}}
        volumeMounts: [{name: code, mountPath: /app}]
      volumes: [{name: code, configMap: {name: code}}]
---
apiVersion: v1
kind: Service
metadata: {name: db}
spec:
  selector: {app: db}
  ports: [{port: 5432}]
