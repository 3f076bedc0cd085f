apiVersion: v1
kind: ConfigMap
metadata:
  name: code
data:
  config.ru: |
    require 'sinatra/base'
    require 'redis'

    # An optional cache: after one failure it is bypassed for a while.
    module Cache
      @bypass_until = Time.at(0)

      def self.fetch(key)
        return yield if Time.now < @bypass_until

        redis = Thread.current.thread_variable_get(:redis) ||
                Thread.current.thread_variable_set(:redis, Redis.new(host: 'redis', connect_timeout: 0.5, read_timeout: 3.8, reconnect_attempts: 0))
        redis.get(key) || yield.tap { |value| redis.setex(key, 60, value) }
      rescue Redis::BaseError => e
        warn "cache: #{e.message}"
        @bypass_until = Time.now + (e.is_a?(Redis::TimeoutError) ? 15 : 1)
        yield
      end
    end

    class Shop < Sinatra::Base
      set :environment, :production
      after { headers 'Connection' => 'close' if File.exist?('/tmp/leaving') }

      get('/healthz') { 'ok' }

      get '/' do
        Cache.fetch('index') { "catalogue\n" }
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
            - "3:3"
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
            timeoutSeconds: 5
          lifecycle:
            preStop:
              exec:
                command:
                  - sh
                  - "-c"
                  - "touch /tmp/leaving; sleep 3"
          startupProbe:
            httpGet:
              path: /healthz
              port: 8080
            periodSeconds: 1
            timeoutSeconds: 3
            failureThreshold: 40
          livenessProbe:
            httpGet:
              path: /healthz
              port: 8080
            periodSeconds: 1
            timeoutSeconds: 1
            failureThreshold: 2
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
  name: redis
spec:
  replicas: 1
  selector:
    matchLabels:
      app: redis
  template:
    metadata:
      labels:
        app: redis
    spec:
      terminationGracePeriodSeconds: 5
      containers:
        - name: redis
          image: servers:1
          command:
            - redis-server
            - "--save"
            - ""
            - "--protected-mode"
            - "no"
            - "--dir"
            - /tmp
          ports:
            - containerPort: 6379
          volumeMounts:
            - name: code
              mountPath: /app
          readinessProbe:
            tcpSocket:
              port: 6379
            periodSeconds: 1
      volumes:
        - name: code
          configMap:
            name: code
---
apiVersion: v1
kind: Service
metadata:
  name: redis
spec:
  selector:
    app: redis
  ports:
    - name: redis
      port: 6379
      targetPort: 6379
