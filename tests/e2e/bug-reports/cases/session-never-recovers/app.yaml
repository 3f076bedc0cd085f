apiVersion: v1
kind: ConfigMap
metadata:
  name: app
data:
  main.py: |
    from flask import Flask
    from sqlalchemy import create_engine, text
    from sqlalchemy.orm import scoped_session, sessionmaker
    engine = create_engine("postgresql://postgres@db/postgres", connect_args={"connect_timeout": 2})
    Session = scoped_session(sessionmaker(bind=engine))
    app = Flask(__name__)
    @app.route("/health")
    def health():
        return "ok"
    @app.route("/")
    def index():
        return str(Session.execute(text("select now()")).scalar())
    @app.errorhandler(500)
    def failed(error):
        return "error", 500
  db.sh: |
    set -e
    B=/usr/lib/postgresql/15/bin
    $B/initdb -D /tmp/pg -U postgres -A trust --no-sync >/dev/null
    echo "host all all all trust" >> /tmp/pg/pg_hba.conf
    exec $B/postgres -D /tmp/pg -k /tmp -c listen_addresses='*' -c fsync=off -c max_connections=150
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
      terminationGracePeriodSeconds: 10
      containers:
      - name: web
        image: servers:1
        workingDir: /app
        command:
        - "gunicorn"
        - "-b"
        - "0.0.0.0:8080"
        - "--threads"
        - "40"
        - "--keep-alive"
        - "60"
        - "main:app"
        ports:
        - containerPort: 8080
        readinessProbe:
          httpGet:
            path: /health
            port: 8080
          periodSeconds: 1
          timeoutSeconds: 2
        lifecycle:
          preStop:
            exec:
              command:
              - "sh"
              - "-c"
              - "sleep 3"
        volumeMounts:
        - name: app
          mountPath: /app
      volumes:
      - name: app
        configMap:
          name: app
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
      securityContext:
        runAsUser: 999
      containers:
      - name: db
        image: servers:1
        workingDir: /app
        command:
        - "sh"
        - "/app/db.sh"
        ports:
        - containerPort: 5432
        readinessProbe:
          tcpSocket:
            port: 5432
          periodSeconds: 1
          timeoutSeconds: 2
        lifecycle:
          preStop:
            exec:
              command:
              - "sh"
              - "-c"
              - "kill -INT 1"
        volumeMounts:
        - name: app
          mountPath: /app
      volumes:
      - name: app
        configMap:
          name: app
