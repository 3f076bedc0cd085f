apiVersion: v1
kind: ConfigMap
metadata: {name: code}
data:
  config.ru: |
    require "sinatra/base"
    require "redis"

    class Web < Sinatra::Base
      helpers do
        def redis = Thread.current[:redis] ||= Redis.new(host: "redis", timeout: 2, reconnect_attempts: 0)
      end
      error(Redis::BaseError) { halt 503 }
      get("/ready") { redis.ping }
      post("/clips/:id") { redis.xadd("clips", { clip: params[:id] }); halt 202, "queued" }
      get("/done/:id") { redis.hget("captions", params[:id]) || halt(404) }
    end
    run Web
  worker.rb: |
    require "redis"
    require "securerandom"

    STREAM, GROUP, ME = "clips", "captioners", SecureRandom.hex(6)
    SLOTS, CLAIM_BATCH, MAX_IDLE_MS = 100, 5, 6000
    FINISH = <<~LUA
      if redis.call('xack', KEYS[1], ARGV[1], ARGV[2]) == 1 then
        redis.call('hincrby', KEYS[2], ARGV[3], 1)
        redis.call('xdel', KEYS[1], ARGV[2])
      end
    LUA
    def connect = Redis.new(host: "redis", timeout: 2)
    reader, writer = connect, connect
    stopping = false
    trap("TERM") { stopping = true }

    begin
      reader.call("xgroup", "create", STREAM, GROUP, "0", "mkstream")
    rescue Redis::CommandError => e
      raise unless e.message.start_with?("BUSYGROUP")
    rescue Redis::BaseConnectionError
      exit if stopping
      sleep 0.5
      retry
    end
    File.write("/tmp/ready", "")

    running = []
    start = lambda do |entries|
      entries.compact.each do |id, (_, clip)|
        running << Thread.new do
          sleep 1.5 # speech recognition
          writer.eval(FINISH, keys: [STREAM, "captions"], argv: [GROUP, id, clip])
        rescue Redis::BaseError => e
          warn "#{id}: #{e.message}"
        end
      end
    end

    claim = lambda do
      stale = reader.call("xpending", STREAM, GROUP, "idle", MAX_IDLE_MS, "-", "+", CLAIM_BATCH)
      stale.each do |id, owner|
        start.(reader.call("xclaim", STREAM, GROUP, ME, MAX_IDLE_MS, id))
        reader.call("xgroup", "delconsumer", STREAM, GROUP, owner) unless owner == ME
      end
    end

    next_claim = Time.now
    until stopping
      begin
        running.select!(&:alive?)
        if Time.now >= next_claim
          claim.()
          next_claim = Time.now + 0.5
        end
        if running.size < SLOTS
          reply = reader.call("xreadgroup", "group", GROUP, ME, "count", SLOTS - running.size, "block", 500, "streams", STREAM, ">")
          start.(reply[0][1]) if reply
        else
          sleep 0.05
        end
      rescue Redis::BaseError => e
        warn e.message
        sleep 0.5
      end
    end
    running.each(&:join)
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: redis}
spec:
  replicas: 1
  selector: {matchLabels: {app: redis}}
  template:
    metadata: {labels: {app: redis}}
    spec:
      terminationGracePeriodSeconds: 20
      enableServiceLinks: false
      volumes: [{name: code, configMap: {name: code}}]
      containers:
        - name: redis
          image: servers:1
          command: ["redis-server", "--protected-mode", "no", "--dir", "/tmp", "--appendonly", "yes"]
          resources: {requests: {cpu: 10m}}
          volumeMounts: [{name: code, mountPath: /app}]
          readinessProbe: {tcpSocket: {port: 6379}, periodSeconds: 2, timeoutSeconds: 2}
---
apiVersion: v1
kind: Service
metadata: {name: redis}
spec:
  selector: {app: redis}
  ports: [{port: 6379}]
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
      terminationGracePeriodSeconds: 20
      enableServiceLinks: false
      volumes: [{name: code, configMap: {name: code}}]
      containers:
        - name: web
          image: servers:1
          command: ["puma", "-e", "production", "-t", "4:4", "-b", "tcp://0.0.0.0:8080", "/app/config.ru"]
          resources: {requests: {cpu: 10m}}
          volumeMounts: [{name: code, mountPath: /app}]
          readinessProbe: {httpGet: {path: /ready, port: 8080}, periodSeconds: 2, timeoutSeconds: 2}
          lifecycle: {preStop: {exec: {command: [sleep, "4"]}}}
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
metadata: {name: worker}
spec:
  replicas: 2
  selector: {matchLabels: {app: worker}}
  template:
    metadata: {labels: {app: worker}}
    spec:
      terminationGracePeriodSeconds: 20
      enableServiceLinks: false
      volumes: [{name: code, configMap: {name: code}}]
      containers:
        - name: worker
          image: servers:1
          command: ["ruby", "/app/worker.rb"]
          resources: {requests: {cpu: 10m}}
          volumeMounts: [{name: code, mountPath: /app}]
          readinessProbe: {exec: {command: [test, -f, /tmp/ready]}, periodSeconds: 2, timeoutSeconds: 2}
