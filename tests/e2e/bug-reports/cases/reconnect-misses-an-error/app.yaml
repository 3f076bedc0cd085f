apiVersion: v1
kind: ConfigMap
metadata: {name: web}
data:
  main.py: |
    import threading
    import psycopg2
    from flask import Flask

    app = Flask(__name__)
    local = threading.local()

    def connect():
        conn = psycopg2.connect(host="db", user="postgres", connect_timeout=2,
                                options="-c statement_timeout=1000", tcp_user_timeout=1500)
        conn.autocommit = True
        return conn

    def alive(conn):
        try:
            with conn.cursor() as cur:
                cur.execute("select 1")
            return True
        except psycopg2.OperationalError:
            return False

    def connection():
        conn = getattr(local, "conn", None)
        if conn is None or not alive(conn):
            local.conn = connect()
        return local.conn

    @app.get("/healthz")
    def healthz():
        return "ok"

    @app.get("/")
    def history():
        try:
            with connection().cursor() as cur:
                cur.execute("select now()::text")
                return {"as_of": cur.fetchone()[0], "messages": []}
        except psycopg2.Error as e:
            app.logger.warning("history: %s", e)
            return {"error": "try again"}, 503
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
        - gunicorn
        - -b
        - :8080
        - --threads
        - '16'
        - --keep-alive
        - '75'
        - --graceful-timeout
        - '10'
        - main:app
        workingDir: /app
        env: []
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
