apiVersion: v1
kind: ConfigMap
metadata:
  name: web
data:
  main.py: |
    import asyncio
    import time

    import anyio
    import redis
    import uvicorn
    from fastapi import FastAPI, HTTPException, Request

    BUDGET = 1.8
    RENDER_THREADS = 4
    app = FastAPI()


    @app.on_event("startup")
    async def configure():
        anyio.to_thread.current_default_thread_limiter().total_tokens = RENDER_THREADS


    @app.get("/healthz")
    def healthz():
        return {"status": "ok"}


    @app.get("/readyz")
    async def readyz():
        return {"ready": True}


    @app.get("/tiles/{z}/{x}/{y}")
    async def tile(z: int, x: int, y: int, request: Request):
        deadline = request.scope["arrived"] + BUDGET
        try:
            with anyio.fail_after(deadline - time.monotonic()):
                return await anyio.to_thread.run_sync(render, z, x, y, deadline, cancellable=True)
        except TimeoutError:
            raise HTTPException(503, "busy")


    def render(z, x, y, deadline):
        left = deadline - time.monotonic()
        if left < 0.05:
            raise HTTPException(503, "busy")
        try:
            with redis.Redis("store", socket_timeout=left, socket_connect_timeout=min(left, 0.4)) as store:
                layers = store.hgetall(f"tile:{z}:{x}:{y}")
        except redis.RedisError:
            raise HTTPException(503, "store unavailable")
        return {"tile": [z, x, y], "layers": sorted(name.decode() for name in layers)}


    class Server(uvicorn.Server):
        def handle_exit(self, sig, frame):
            state["closing"] = True
            asyncio.get_event_loop().call_later(1, super().handle_exit, sig, frame)


    async def asgi(scope, receive, send):
        scope["arrived"] = time.monotonic()

        async def reply(message):
            if message["type"] == "http.response.start" and state["closing"]:
                message["headers"] = [*message["headers"], (b"connection", b"close")]
            await send(message)

        await app(scope, receive, reply)


    state = {"closing": False}
    Server(uvicorn.Config(asgi, host="0.0.0.0", port=8080, access_log=False, timeout_keep_alive=75)).run()
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  replicas: 2
  strategy:
    rollingUpdate: {maxUnavailable: 0, maxSurge: 1}
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
    spec:
      terminationGracePeriodSeconds: 20
      enableServiceLinks: false
      containers:
      - name: web
        image: servers:1
        command: [python3, -u, /app/main.py]
        ports:
        - containerPort: 8080
        resources:
          requests: {cpu: 10m}
        lifecycle:
          preStop:
            exec: {command: [sleep, "3"]}
        readinessProbe:
          httpGet: {path: /readyz, port: 8080}
          periodSeconds: 2
          timeoutSeconds: 2
        startupProbe:
          httpGet: {path: /healthz, port: 8080}
          periodSeconds: 1
          failureThreshold: 60
        livenessProbe:
          httpGet: {path: /healthz, port: 8080}
          periodSeconds: 2
          timeoutSeconds: 1
          failureThreshold: 3
        workingDir: /app
        volumeMounts:
        - {name: code, mountPath: /app}
      volumes:
      - name: code
        configMap: {name: web}
---
apiVersion: v1
kind: Service
metadata:
  name: web
spec:
  selector: {app: web}
  ports:
  - {port: 8080, targetPort: 8080}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: store
spec:
  replicas: 1
  strategy:
    rollingUpdate: {maxUnavailable: 0, maxSurge: 1}
  selector:
    matchLabels: {app: store}
  template:
    metadata:
      labels: {app: store}
    spec:
      terminationGracePeriodSeconds: 20
      enableServiceLinks: false
      containers:
      - name: store
        image: servers:1
        command: [redis-server, --save, "", --protected-mode, "no", --dir, /tmp]
        ports:
        - containerPort: 6379
        resources:
          requests: {cpu: 10m}
        lifecycle:
          preStop:
            exec: {command: [sleep, "3"]}
        readinessProbe:
          exec: {command: [redis-cli, ping]}
          periodSeconds: 2
          timeoutSeconds: 2
---
apiVersion: v1
kind: Service
metadata:
  name: store
spec:
  selector: {app: store}
  ports:
  - {port: 6379, targetPort: 6379}
