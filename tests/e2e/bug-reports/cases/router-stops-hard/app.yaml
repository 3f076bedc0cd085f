apiVersion: v1
kind: ConfigMap
metadata:
  name: app
data:
  backend.js: |
    const fs = require('fs');
    const server = require('http').createServer((req, res) => {
      setTimeout(() => {
        if (fs.existsSync('/tmp/draining')) res.setHeader('Connection', 'close');
        res.end('ok\n');
      }, req.url === '/healthz' ? 0 : 400);
    });
    server.keepAliveTimeout = 120000;
    server.listen(8080);
    process.on('SIGTERM', () => {
      server.close(() => process.exit(0));
      server.closeIdleConnections();
    });
  haproxy.cfg: |
    global
      maxconn 500
      nbthread 1
      hard-stop-after 8s
    defaults
      mode http
      option idle-close-on-response
      timeout connect 1s
      timeout server 3s
      timeout client 60s
    frontend public
      bind :8080
      monitor-uri /healthz
      default_backend site
    backend site
      option http-server-close
      server site site:8080
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  replicas: 2
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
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
            - "haproxy"
            - "-W"
            - "-db"
            - "-f"
            - "/app/haproxy.cfg"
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
  name: web
spec:
  selector:
    app: web
  ports:
    - name: http
      port: 8080
      targetPort: 8080
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: site
spec:
  replicas: 1
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  selector:
    matchLabels:
      app: site
  template:
    metadata:
      labels:
        app: site
    spec:
      terminationGracePeriodSeconds: 15
      containers:
        - name: site
          image: servers:1
          command:
            - "node"
            - "/app/backend.js"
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
                  - "sh"
                  - "-c"
                  - "touch /tmp/draining; sleep 3"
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
  name: site
spec:
  selector:
    app: site
  ports:
    - name: http
      port: 8080
      targetPort: 8080
