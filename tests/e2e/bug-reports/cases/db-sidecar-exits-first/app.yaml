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
  pgbouncer.ini: |
    [databases]
    postgres = host=db port=5432 user=app

    [pgbouncer]
    listen_addr = 127.0.0.1
    listen_port = 6432
    unix_socket_dir =
    auth_type = any
    pool_mode = transaction
    server_login_retry = 1
    server_connect_timeout = 2
    query_wait_timeout = 2
    query_timeout = 2
    log_connections = 0
    log_disconnections = 0
  config.ru: |
    require 'sinatra/base'
    require 'pg'

    class Shop < Sinatra::Base
      set :environment, :production
      after { headers 'Connection' => 'close' if File.exist?('/tmp/leaving') }

      get('/healthz') { 'ok' }

      get '/' do
        sleep 0.3 # work that comes before the query
        conn = PG.connect(host: '127.0.0.1', port: 6432, user: 'app', dbname: 'postgres', connect_timeout: 2, sslmode: 'disable', gssencmode: 'disable')
        conn.exec('select now()').getvalue(0, 0)
      rescue PG::Error => e
        warn e.message
        halt 500, "database error\n"
      ensure
        conn&.close
      end
    end

    run Shop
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
            - puma
            - "-e"
            - production
            - "-b"
            - tcp://0.0.0.0:8080
            - "-t"
            - "32:32"
            - /app/config.ru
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
                  - sh
                  - "-c"
                  - "touch /tmp/leaving; sleep 3"
        - name: db-proxy
          image: servers:1
          command:
            - /usr/sbin/pgbouncer
            - /app/pgbouncer.ini
          ports:
            - containerPort: 6432
          volumeMounts:
            - name: code
              mountPath: /app
          securityContext:
            runAsUser: 65534
            runAsGroup: 65534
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
