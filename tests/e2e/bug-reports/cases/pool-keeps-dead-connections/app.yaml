apiVersion: v1
kind: ConfigMap
metadata:
  name: files
data:
  config.ru: |
    require "sinatra/base"
    require "pg"

    class Store
      def initialize
        @idle = []
        @lock = Mutex.new
      end

      def with
        conn = @lock.synchronize { @idle.pop } || PG.connect(host: "db", user: "postgres", connect_timeout: 2, tcp_user_timeout: 2000)
        yield conn
      ensure
        @lock.synchronize { @idle.push(conn) } if conn
      end

      def latest
        with do |conn|
          conn.send_query("SELECT now()")
          raise PG::ConnectionBad, "query timed out" unless conn.block(1.5)
          conn.get_last_result.getvalue(0, 0)
        end
      end
    end

    class Board < Sinatra::Base
      STORE = Store.new
      before { headers "Connection" => "close" }
      get("/healthz") { "ok" }
      get "/" do
        "notices as of #{STORE.latest}\n"
      rescue PG::Error => e
        warn "#{e.class}: #{e.message.lines.first}"
        halt 503, "unavailable\n"
      end
    end

    run Board
  puma.rb: |
    bind "tcp://0.0.0.0:8080"
    environment "production"
    threads 2, 16
    raise_exception_on_sigterm false
  db.sh: |
    set -e
    export PATH=/usr/lib/postgresql/15/bin:$PATH
    if [ ! -e /tmp/pg/PG_VERSION ]; then
      initdb -D /tmp/pg -A trust -U postgres --no-sync >/dev/null
      echo "host all all all trust" >> /tmp/pg/pg_hba.conf
    fi
    exec postgres -D /tmp/pg -c listen_addresses='*' -k /tmp -c shared_buffers=16MB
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
        command:
        - puma
        - -C
        - /app/puma.rb
        - /app/config.ru
        resources:
          requests:
            cpu: 10m
        readinessProbe:
          httpGet:
            path: /healthz
            port: 8080
          periodSeconds: 2
          timeoutSeconds: 2
        volumeMounts:
        - name: files
          mountPath: /app
        lifecycle:
          preStop:
            exec:
              command:
              - sh
              - -c
              - sleep 5
      volumes:
      - name: files
        configMap:
          name: files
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
      terminationGracePeriodSeconds: 20
      containers:
      - name: db
        image: servers:1
        command:
        - setpriv
        - --reuid=postgres
        - --regid=postgres
        - --clear-groups
        - sh
        - /app/db.sh
        resources:
          requests:
            cpu: 10m
        readinessProbe:
          exec:
            command:
            - /usr/lib/postgresql/15/bin/pg_isready
            - -h
            - 127.0.0.1
            - -U
            - postgres
          periodSeconds: 2
          timeoutSeconds: 2
        volumeMounts:
        - name: files
          mountPath: /app
        lifecycle:
          preStop:
            exec:
              command:
              - sh
              - -c
              - kill -INT 1
      volumes:
      - name: files
        configMap:
          name: files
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
    targetPort: 5432
