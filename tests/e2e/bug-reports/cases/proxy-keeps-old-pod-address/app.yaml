apiVersion: v1
kind: ConfigMap
metadata:
  name: code
data:
  haproxy.cfg: |
    global
      maxconn 500
      nbthread 1
    defaults
      mode http
      timeout connect 500ms
      timeout client 60s
      timeout server 2s
      retries 1
    frontend entry
      bind :8080
      monitor-uri /health
      default_backend api
    backend api
      server api "api.${NAMESPACE}.svc.cluster.local:8080" check inter 1s rise 1 fall 2 init-addr libc
  start.sh: |
    until curl -sf -m 1 "http://api.$NAMESPACE.svc.cluster.local:8080/health" >/dev/null; do sleep 0.5; done
    exec haproxy -W -db -f /app/haproxy.cfg
  api.js: |
    const server = require('http').createServer((req, res) => setTimeout(() => res.end('ok'), 10));
    server.keepAliveTimeout = 120000;
    server.listen(8080);
    process.on('SIGTERM', () => server.close(() => process.exit(0)));
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  replicas: 1
  selector:
    matchLabels:
      app: web
  template:
    metadata:
      labels:
        app: web
    spec:
      terminationGracePeriodSeconds: 15
      containers:
        - name: web
          image: servers:1
          command:
            - "sh"
            - "/app/start.sh"
          env:
            - name: NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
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
                  - sleep
                  - "3"
          volumeMounts:
            - name: code
              mountPath: /app
      volumes:
        - name: code
          configMap:
            name: code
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
  name: api
spec:
  replicas: 1
  selector:
    matchLabels:
      app: api
  template:
    metadata:
      labels:
        app: api
    spec:
      terminationGracePeriodSeconds: 15
      containers:
        - name: api
          image: servers:1
          command:
            - "node"
            - "/app/api.js"
          env:
            - name: NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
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
                  - sleep
                  - "3"
          volumeMounts:
            - name: code
              mountPath: /app
      volumes:
        - name: code
          configMap:
            name: code
---
apiVersion: v1
kind: Service
metadata:
  name: api
spec:
  clusterIP: None
  selector:
    app: api
  ports:
    - name: http
      port: 8080
