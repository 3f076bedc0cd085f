apiVersion: v1
kind: ConfigMap
metadata:
  name: app
data:
  registry.yml: |
    version: 0.1
    log:
      level: warn
      accesslog:
        disabled: true
    storage:
      filesystem:
        rootdirectory: /tmp/registry
    http:
      addr: :8080
      secret: example
    proxy:
      remoteurl: http://origin:8080
  mirror.sh: |
    until curl -fsS -m 1 -o /dev/null http://origin:8080/v2/; do sleep 0.5; done
    exec docker-registry serve /app/registry.yml
  origin.py: |
    # Stands in for a distant registry.
    import asyncio
    from aiohttp import web

    async def ping(request):
        return web.json_response({})

    async def tags(request):
        await asyncio.sleep(1)
        return web.json_response({"name": "shop", "tags": ["1.0", "1.1"]})

    app = web.Application()
    app.add_routes([web.get("/v2/", ping), web.get("/v2/shop/tags/list", tags)])
    web.run_app(app, port=8080, access_log=None)
---
apiVersion: v1
kind: Service
metadata:
  name: mirror
spec:
  selector:
    app: mirror
  ports:
  - name: http
    port: 8080
    targetPort: 8080
---
apiVersion: v1
kind: Service
metadata:
  name: origin
spec:
  selector:
    app: origin
  ports:
  - name: http
    port: 8080
    targetPort: 8080
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: mirror
spec:
  replicas: 2
  selector:
    matchLabels:
      app: mirror
  template:
    metadata:
      labels:
        app: mirror
    spec:
      terminationGracePeriodSeconds: 12
      containers:
      - name: mirror
        image: servers:1
        command:
        - sh
        - /app/mirror.sh
        env:
        - name: NAMESPACE
          valueFrom:
            fieldRef:
              fieldPath: metadata.namespace
        ports:
        - containerPort: 8080
        readinessProbe:
          httpGet:
            path: /
            port: 8080
          periodSeconds: 1
          timeoutSeconds: 2
        lifecycle:
          preStop:
            exec:
              command:
              - sleep
              - "3"
        volumeMounts:
        - name: app
          mountPath: /app
      volumes:
      - name: app
        configMap:
          name: app
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: origin
spec:
  replicas: 1
  selector:
    matchLabels:
      app: origin
  template:
    metadata:
      labels:
        app: origin
    spec:
      terminationGracePeriodSeconds: 12
      containers:
      - name: origin
        image: servers:1
        command:
        - python3
        - /app/origin.py
        env:
        - name: NAMESPACE
          valueFrom:
            fieldRef:
              fieldPath: metadata.namespace
        ports:
        - containerPort: 8080
        readinessProbe:
          httpGet:
            path: /v2/
            port: 8080
          periodSeconds: 1
          timeoutSeconds: 2
        lifecycle:
          preStop:
            exec:
              command:
              - sleep
              - "3"
        volumeMounts:
        - name: app
          mountPath: /app
      volumes:
      - name: app
        configMap:
          name: app
