apiVersion: v1
kind: ConfigMap
metadata: {name: web}
data:
  main.py: |
    import asyncio, logging
    import redis, redis.asyncio
    from fastapi import FastAPI
    from fastapi.responses import JSONResponse

    URL = "redis://cache:6379"
    app = FastAPI()
    store = redis.asyncio.from_url(URL, socket_timeout=0.7, socket_connect_timeout=0.7)
    status = {"cache": "unknown"}

    async def check_cache():
        with redis.from_url(URL, socket_timeout=10, socket_connect_timeout=1) as client:
            client.ping()

    async def monitor():
        while True:
            try:
                await check_cache()
                status["cache"] = "up"
            except Exception as e:
                logging.warning("cache check: %s", e)
                status["cache"] = "down"
            await asyncio.sleep(1)

    @app.on_event("startup")
    async def start():
        app.state.monitor = asyncio.create_task(monitor())

    @app.get("/healthz")
    async def healthz():
        return status

    @app.get("/")
    async def vote():
        try:
            return {"ballots": await store.incr("ballots")}
        except (redis.RedisError, OSError):
            return JSONResponse({"error": "try again"}, 503)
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
        resources:
          requests:
            cpu: 10m
        command:
        - python3
        - -m
        - uvicorn
        - main:app
        - --host
        - 0.0.0.0
        - --port
        - '8080'
        - --no-access-log
        - --timeout-keep-alive
        - '75'
        workingDir: /app
        env: []
        ports:
        - containerPort: 8080
        startupProbe:
          httpGet:
            path: /healthz
            port: 8080
          periodSeconds: 1
          failureThreshold: 60
        readinessProbe:
          httpGet:
            path: /healthz
            port: 8080
          periodSeconds: 1
          failureThreshold: 3
        livenessProbe:
          httpGet:
            path: /healthz
            port: 8080
          periodSeconds: 2
          timeoutSeconds: 2
          failureThreshold: 3
        lifecycle:
          preStop:
            exec:
              command:
              - sleep
              - '4'
        volumeMounts:
        - name: code
          mountPath: /app
      volumes:
      - name: code
        configMap:
          name: web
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
      terminationGracePeriodSeconds: 20
      containers:
      - name: cache
        image: servers:1
        resources:
          requests:
            cpu: 10m
        command:
        - redis-server
        - --save
        - ''
        - --protected-mode
        - 'no'
        ports:
        - containerPort: 6379
        readinessProbe:
          tcpSocket:
            port: 6379
          periodSeconds: 1
---
apiVersion: v1
kind: Service
metadata:
  name: cache
spec:
  selector:
    app: cache
  ports:
  - port: 6379
