apiVersion: v1
kind: ConfigMap
metadata:
  name: code
data:
  config.ru: |
    require 'sinatra/base'
    require 'pg'
    IDLE = Queue.new
    def IDLE.with_connection
      conn = (IDLE.pop(true) rescue nil)
      conn ||= PG.connect(host: 'db', user: 'postgres', connect_timeout: 2, tcp_user_timeout: 2000)
      yield conn
    ensure
      IDLE << conn if conn
    end
    class Web < Sinatra::Base
      get('/healthz') { 'ok' }
      get '/' do
        IDLE.with_connection { |c| c.exec('select now()').getvalue(0, 0) }
      rescue PG::Error => e
        halt 503, e.message
      end
    end
    run Web
  db.sh: |
    set -e
    PATH=/usr/lib/postgresql/15/bin:$PATH
    initdb -D /tmp/pg -U postgres -A trust --no-sync >/dev/null
    echo 'host all all all trust' >> /tmp/pg/pg_hba.conf
    exec postgres -D /tmp/pg -h '*' -k /tmp -c fsync=off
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
      terminationGracePeriodSeconds: 12
      volumes:
      - name: code
        configMap:
          name: code
      containers:
      - name: web
        image: servers:1
        command:
        - "puma"
        - "-e"
        - "production"
        - "-t"
        - "1:32"
        - "-b"
        - "tcp://0.0.0.0:8080"
        - "/app/config.ru"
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
          timeoutSeconds: 2
        lifecycle:
          preStop:
            exec:
              command:
              - sh
              - -c
              - sleep 3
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
      terminationGracePeriodSeconds: 12
      volumes:
      - name: code
        configMap:
          name: code
      containers:
      - name: postgres
        image: servers:1
        command:
        - "sh"
        - "/app/db.sh"
        ports:
        - containerPort: 5432
        volumeMounts:
        - name: code
          mountPath: /app
        readinessProbe:
          tcpSocket:
            port: 5432
          periodSeconds: 1
          timeoutSeconds: 2
        lifecycle:
          preStop:
            exec:
              command:
              - sh
              - -c
              - kill -INT 1
        securityContext:
          runAsUser: 999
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
