apiVersion: v1
kind: ConfigMap
metadata: {name: code}
data:
  main.py: |
    from fastapi import FastAPI
    from sdk import Runtime

    app = FastAPI()
    runtime = Runtime()

    @app.get("/healthz")
    async def healthz():
        return {"ok": True}

    @app.get("/invoke")
    async def invoke():
        return await runtime.invoke()
  sdk.py: |
    import asyncio
    import signal

    class Runtime:
        def __init__(self):
            self.attached = False
            self.stopping = False

        def attach(self):
            self.attached = True
            loop = asyncio.get_running_loop()
            loop.add_signal_handler(signal.SIGTERM, self.on_term)

        def on_term(self):
            self.stopping = True

        async def invoke(self):
            if not self.attached:
                self.attach()
            await asyncio.sleep(1)
            return {"done": True, "suspend": self.stopping}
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
      terminationGracePeriodSeconds: 12
      containers:
      - name: web
        image: servers:1
        command: ["python3", "-m", "uvicorn", "main:app", "--host", "0.0.0.0", "--port", "8080", "--no-access-log", "--timeout-keep-alive", "30"]
        workingDir: /app
        env: [{name: NODE_PATH, value: /usr/share/nodejs}]
        ports: [{containerPort: 8080}]
        resources: {requests: {cpu: 10m}}
        readinessProbe: {httpGet: {path: /healthz, port: 8080}, periodSeconds: 1, timeoutSeconds: 2}
        lifecycle: {preStop: {exec: {command: [sleep, "4"]}}}
        volumeMounts: [{name: code, mountPath: /app}]
      volumes: [{name: code, configMap: {name: code}}]
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  selector: {app: web}
  ports: [{port: 8080}]
