apiVersion: v1
kind: ConfigMap
metadata:
  name: app
data:
  puma.rb: |
    bind "tcp://0.0.0.0:8080"
    environment "production"
    threads 4, 16
    rackup "/app/config.ru"
  config.ru: |
    require "sinatra/base"
    require "json"
    require "pg"

    module Console
      LOCK = Mutex.new

      def self.connection
        @conn ||= PG.connect(host: "pooler", port: 6432, dbname: "pgbouncer", user: "stats", connect_timeout: 2)
      end

      def self.show(what)
        deadline = Process.clock_gettime(Process::CLOCK_MONOTONIC) + 0.5
        until LOCK.try_lock
          raise PG::Error, "console busy" if Process.clock_gettime(Process::CLOCK_MONOTONIC) > deadline
          sleep 0.01
        end
        begin
          conn = connection
          conn.send_query("SHOW #{what}")
          unless conn.block(1)
            conn.close
            @conn = nil
            raise PG::Error, "console timed out"
          end
          conn.get_last_result.to_a
        ensure
          LOCK.unlock
        end
      end
    end

    class Board < Sinatra::Base
      get("/healthz") { "ok" }

      get "/pools" do
        content_type :json
        Console.show("POOLS").to_json
      rescue PG::Error => e
        warn "#{e.class}: #{e.message.strip}"
        halt 503, { error: "pooler unavailable" }.to_json
      end
    end

    run Board
  pgbouncer.ini: |
    [databases]
    [pgbouncer]
    listen_addr = 0.0.0.0
    listen_port = 6432
    unix_socket_dir =
    user = postgres
    auth_type = trust
    auth_file = /app/users.txt
    stats_users = stats
  users.txt: |
    "stats" ""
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
  strategy:
    rollingUpdate:
      maxUnavailable: 0
      maxSurge: 1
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
        ports:
        - containerPort: 8080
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
        - name: app
          mountPath: /app
        lifecycle:
          preStop:
            exec:
              command:
              - /bin/sh
              - -c
              - sleep 4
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
  - port: 8080
    targetPort: 8080
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: pooler
spec:
  replicas: 1
  selector:
    matchLabels:
      app: pooler
  strategy:
    rollingUpdate:
      maxUnavailable: 0
      maxSurge: 1
  template:
    metadata:
      labels:
        app: pooler
    spec:
      terminationGracePeriodSeconds: 20
      containers:
      - name: pgbouncer
        image: servers:1
        command:
        - /usr/sbin/pgbouncer
        - /app/pgbouncer.ini
        ports:
        - containerPort: 6432
        resources:
          requests:
            cpu: 10m
        readinessProbe:
          tcpSocket:
            port: 6432
          periodSeconds: 2
          timeoutSeconds: 2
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
  name: pooler
spec:
  selector:
    app: pooler
  ports:
  - port: 6432
    targetPort: 6432
