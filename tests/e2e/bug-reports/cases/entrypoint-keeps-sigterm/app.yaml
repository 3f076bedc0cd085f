apiVersion: v1
kind: ConfigMap
metadata:
  name: app
data:
  main.py: |
    import asyncio
    from fastapi import FastAPI

    app = FastAPI()

    @app.get("/healthz")
    async def healthz():
        return "ok"

    @app.get("/")
    async def predict():
        await asyncio.sleep(0.4)
        return {"label": "positive"}
  entrypoint.sh: |
    PORT="${PORT:-8080}"
    echo "serving on port $PORT"
    uvicorn main:app --host 0.0.0.0 --port "$PORT" --no-access-log --timeout-keep-alive 75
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
            - bash
            - /app/entrypoint.sh
          ports:
            - containerPort: 8080
          readinessProbe:
            httpGet:
              path: /healthz
              port: 8080
            periodSeconds: 1
            timeoutSeconds: 2
            failureThreshold: 3
          lifecycle:
            preStop:
              exec:
                command:
                  - sleep
                  - "3"
          resources:
            requests:
              cpu: 10m
              memory: 32Mi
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
  name: web
spec:
  selector:
    app: web
  ports:
    - name: http
      port: 8080
      targetPort: 8080
