apiVersion: v1
kind: ConfigMap
metadata:
  name: app
data:
  db.sh: |
    set -e
    B=/usr/lib/postgresql/15/bin
    if [ ! -d /tmp/pg ]; then
      $B/initdb -D /tmp/pg -A trust -U postgres --no-sync >/dev/null
      echo 'host all all all trust' >>/tmp/pg/pg_hba.conf
    fi
    exec $B/postgres -D /tmp/pg -k /tmp -c listen_addresses='*' -c fsync=off -c shared_buffers=16MB
  main.py: |
    from flask import Flask
    from sqlalchemy import create_engine, text
    from sqlalchemy.orm import scoped_session, sessionmaker

    engine = create_engine("postgresql://postgres@db/postgres", pool_pre_ping=True, pool_size=32,
                           connect_args={"connect_timeout": 2, "tcp_user_timeout": 2000})
    Session = scoped_session(sessionmaker(bind=engine))
    app = Flask(__name__)

    @app.get("/healthz")
    def healthz():
        return "ok"

    @app.get("/")
    def index():
        return {"now": str(Session.execute(text("select clock_timestamp()")).scalar())}

    @app.errorhandler(Exception)
    def failed(error):
        return {"error": type(error).__name__}, 500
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
          workingDir: /app
          command:
            - sh
            - /app/db.sh
          ports:
            - containerPort: 5432
          securityContext:
            runAsUser: 999
          readinessProbe:
            tcpSocket:
              port: 5432
            periodSeconds: 1
            timeoutSeconds: 2
            failureThreshold: 3
          resources:
            requests:
              cpu: 10m
              memory: 32Mi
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
      targetPort: 5432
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
          workingDir: /app
          command:
            - gunicorn
            - "--bind=0.0.0.0:8080"
            - "--threads=32"
            - "--keep-alive=75"
            - main:app
          ports:
            - containerPort: 8080
          readinessProbe:
            httpGet:
              path: /healthz
              port: 8080
            periodSeconds: 1
            timeoutSeconds: 2
            failureThreshold: 3
          lifecycle:
            preStop:
              exec:
                command:
                  - sleep
                  - "3"
          resources:
            requests:
              cpu: 10m
              memory: 32Mi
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
  name: web
spec:
  selector:
    app: web
  ports:
    - name: http
      port: 8080
      targetPort: 8080
