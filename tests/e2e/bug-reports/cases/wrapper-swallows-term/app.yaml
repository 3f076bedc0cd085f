apiVersion: v1
kind: ConfigMap
metadata:
  name: app
data:
  main.py: |
    import asyncio
    async def reply(send, body):
        await send({"type": "http.response.start", "status": 200,
                    "headers": [(b"content-length", str(len(body)).encode())]})
        await send({"type": "http.response.body", "body": body})
    async def app(scope, receive, send):
        if scope["type"] != "http":
            return
        if scope["path"] != "/health":
            await asyncio.sleep(0.7)
        await reply(send, b"ok")
  start.sh: |
    PORT="${PORT:-8080}"
    echo "starting on $PORT"
    gunicorn -b "0.0.0.0:$PORT" -k uvicorn.workers.UvicornWorker --keep-alive 60 main:app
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
      terminationGracePeriodSeconds: 8
      containers:
      - name: web
        image: servers:1
        workingDir: /app
        command:
        - "bash"
        - "/app/start.sh"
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
