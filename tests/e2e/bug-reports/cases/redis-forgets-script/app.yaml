apiVersion: v1
kind: ConfigMap
metadata:
  name: web
data:
  main.py: |
    import asyncio

    import uvicorn
    from fastapi import Depends, FastAPI, HTTPException, Request
    from redis import asyncio as aioredis
    from redis import exceptions

    COUNT = """
    local hits = redis.call('INCR', KEYS[1])
    if hits == 1 then redis.call('PEXPIRE', KEYS[1], ARGV[1]) end
    return hits
    """
    PER_SECOND = 2000
    app = FastAPI()
    counters = aioredis.Redis(host="counters", socket_timeout=0.5, socket_connect_timeout=0.5)


    @app.on_event("startup")
    async def prepare():
        while True:
            try:
                app.state.count = await counters.script_load(COUNT)
                return
            except (exceptions.RedisError, OSError):
                await asyncio.sleep(0.5)


    async def count(key):
        return await counters.evalsha(app.state.count, 1, key, 1000)


    async def quota(request: Request):
        try:
            hits = await count(f"quota:{request.client.host}")
        except (exceptions.RedisError, OSError) as error:
            print("quota check failed:", error)
            raise HTTPException(503, "try again later")
        if hits > PER_SECOND:
            raise HTTPException(429, "too many requests")


    @app.get("/readyz")
    async def readyz():
        return {"ready": True}


    @app.get("/rates", dependencies=[Depends(quota)])
    async def rates():
        return {"base": "EUR", "USD": 1.08, "GBP": 0.85}


    class Server(uvicorn.Server):
        def handle_exit(self, sig, frame):
            state["closing"] = True
            asyncio.get_event_loop().call_later(1, super().handle_exit, sig, frame)


    async def asgi(scope, receive, send):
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
  name: counters
spec:
  replicas: 1
  strategy:
    rollingUpdate: {maxUnavailable: 0, maxSurge: 1}
  selector:
    matchLabels: {app: counters}
  template:
    metadata:
      labels: {app: counters}
    spec:
      terminationGracePeriodSeconds: 20
      enableServiceLinks: false
      containers:
      - name: counters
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
  name: counters
spec:
  selector: {app: counters}
  ports:
  - {port: 6379, targetPort: 6379}
