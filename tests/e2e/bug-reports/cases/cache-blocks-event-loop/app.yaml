apiVersion: v1
kind: ConfigMap
metadata:
  name: app
data:
  main.py: |
    import redis
    from redis import Redis
    async def reply(send, body):
        await send({"type": "http.response.start", "status": 200,
                    "headers": [(b"content-length", str(len(body)).encode())]})
        await send({"type": "http.response.body", "body": body})
    async def price():
        client = Redis(host="cache", socket_timeout=1, socket_connect_timeout=1)
        try:
            return client.get("price") or b"estimate"
        except (redis.RedisError, OSError):
            return b"estimate"
        finally:
            client.connection_pool.disconnect()
    async def app(scope, receive, send):
        await reply(send, b"ok" if scope["path"] == "/health" else await price())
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
        - "uvicorn"
        - "main:app"
        - "--host"
        - "0.0.0.0"
        - "--port"
        - "8080"
        - "--lifespan"
        - "off"
        - "--no-access-log"
        - "--timeout-keep-alive"
        - "60"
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
  name: cache
spec:
  selector:
    app: cache
  ports:
  - name: redis
    port: 6379
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: cache
spec:
  replicas: 1
  selector:
    matchLabels:
      app: cache
  template:
    metadata:
      labels:
        app: cache
    spec:
      terminationGracePeriodSeconds: 10
      containers:
      - name: cache
        image: servers:1
        workingDir: /app
        command:
        - "redis-server"
        - "--dir"
        - "/tmp"
        - "--save"
        - ""
        - "--protected-mode"
        - "no"
        ports:
        - containerPort: 6379
        readinessProbe:
          tcpSocket:
            port: 6379
          periodSeconds: 1
          timeoutSeconds: 2
        volumeMounts:
        - name: app
          mountPath: /app
      volumes:
      - name: app
        configMap:
          name: app
