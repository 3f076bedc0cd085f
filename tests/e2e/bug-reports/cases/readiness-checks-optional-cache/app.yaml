apiVersion: v1
kind: ConfigMap
metadata: {name: web}
data:
  puma.rb: |
    bind "tcp://0.0.0.0:8080"
    environment "production"
    threads 24, 24
    rackup "/app/config.ru"
  config.ru: |
    require "sinatra/base"
    require "redis"
    require "json"

    class Finder < Sinatra::Base
      GUIDES = ["Renew a passport", "Register to vote", "Renew a driving licence", "Pay council tax"].freeze

      helpers do
        def cache
          Thread.current[:cache] ||= Redis.new(host: "cache", timeout: 0.25, reconnect_attempts: 0)
        end

        def cached(key)
          cache.get(key) || yield.tap { |value| cache.setex(key, 30, value) }
        rescue Redis::BaseError, SocketError, SystemCallError
          yield
        end
      end

      get("/healthcheck/live") { "OK" }

      get "/healthcheck/ready" do
        cache.ping
        "OK"
      rescue Redis::BaseError, SocketError, SystemCallError => e
        halt 503, e.class.name
      end

      get "/search" do
        content_type :json
        q = params.fetch("q", "").downcase
        cached("search:#{q}") { GUIDES.select { |g| g.downcase.include?(q) }.to_json }
      end
    end

    run Finder
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 2
  strategy: {rollingUpdate: {maxUnavailable: 0, maxSurge: 1}}
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      terminationGracePeriodSeconds: 20
      containers:
      - name: web
        image: servers:1
        command: [puma, -C, /app/puma.rb]
        ports: [{containerPort: 8080}]
        resources: {requests: {cpu: 10m}}
        readinessProbe:
          httpGet: {path: /healthcheck/ready, port: 8080}
          periodSeconds: 2
          timeoutSeconds: 2
          failureThreshold: 2
        lifecycle:
          preStop: {exec: {command: [sleep, "5"]}}
        volumeMounts:
        - {name: app, mountPath: /app}
        - {name: tmp, mountPath: /tmp}
      volumes:
      - {name: app, configMap: {name: web}}
      - {name: tmp, emptyDir: {}}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  selector: {app: web}
  ports: [{port: 8080, targetPort: 8080}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: cache}
spec:
  replicas: 1
  selector: {matchLabels: {app: cache}}
  template:
    metadata: {labels: {app: cache}}
    spec:
      terminationGracePeriodSeconds: 10
      containers:
      - name: redis
        image: servers:1
        command: [redis-server, --save, "", --protected-mode, "no", --dir, /tmp]
        ports: [{containerPort: 6379}]
        resources: {requests: {cpu: 10m}}
        readinessProbe:
          tcpSocket: {port: 6379}
          periodSeconds: 1
        lifecycle:
          preStop: {exec: {command: [sleep, "2"]}}
---
apiVersion: v1
kind: Service
metadata: {name: cache}
spec:
  selector: {app: cache}
  ports: [{port: 6379, targetPort: 6379}]
