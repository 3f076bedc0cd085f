apiVersion: v1
kind: ConfigMap
metadata: {name: web}
data:
  main.py: |
    import asyncio, os, time
    from fastapi import FastAPI
    from fastapi.responses import StreamingResponse

    app = FastAPI()
    WORDS = "once upon a time a small boat sailed across the sea".split()

    async def tokens():
        start = time.monotonic()
        for i, word in enumerate(WORDS, 1):
            await asyncio.sleep(start + i * 0.18 - time.monotonic())
            yield f"data: {word}\n\n"

    @app.get("/story")
    async def story():
        headers = {"Connection": "close"} if os.path.exists("/tmp/draining") else {}
        return StreamingResponse(tokens(), media_type="text/event-stream", headers=headers)

    @app.get("/healthz")
    async def healthz():
        return {"ok": True}
  gunicorn.conf.py: |
    bind = "0.0.0.0:8080"
    workers = 1
    worker_class = "uvicorn.workers.UvicornWorker"
    keepalive = 75
    timeout = 30
    graceful_timeout = 1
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
      containers:
      - name: web
        image: servers:1
        command: [gunicorn, -c, gunicorn.conf.py, "main:app"]
        ports: [{containerPort: 8080}]
        resources: {requests: {cpu: 10m}}
        readinessProbe: {httpGet: {path: /healthz, port: 8080}, periodSeconds: 2, timeoutSeconds: 1, failureThreshold: 3}
        lifecycle: {preStop: {exec: {command: [sh, -c, "sleep 2; touch /tmp/draining; sleep 2"]}}}
        workingDir: /app
        volumeMounts: [{name: code, mountPath: /app}]
      volumes: [{name: code, configMap: {name: web}}]
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  selector: {app: web}
  ports: [{port: 8080}]
