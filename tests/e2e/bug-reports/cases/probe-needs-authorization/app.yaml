apiVersion: v1
kind: ConfigMap
metadata: {name: web}
data:
  Caddyfile: |
    {
      admin off
      auto_https off
      grace_period 8s
    }
    :8080 {
      header Connection close
      route {
        forward_auth accounts:9000 {
          uri /session
          copy_headers X-User
          transport http {
            dial_timeout 500ms
            response_header_timeout 1s
          }
        }
        respond /healthz "ok"
        respond "Handbook, as seen by {header.X-User}"
      }
    }
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 2
  strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      terminationGracePeriodSeconds: 20
      containers:
      - name: web
        image: servers:1
        command: ["caddy", "run", "--config", "/app/Caddyfile", "--adapter", "caddyfile"]
        ports: [{containerPort: 8080}]
        resources: {requests: {cpu: 10m}}
        readinessProbe: {httpGet: {path: /healthz, port: 8080}, periodSeconds: 1, timeoutSeconds: 2, failureThreshold: 3}
        livenessProbe: {httpGet: {path: /healthz, port: 8080}, initialDelaySeconds: 5, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 3}
        lifecycle: {preStop: {exec: {command: [sleep, "5"]}}}
        volumeMounts:
        - {name: config, mountPath: /app}
        - {name: data, mountPath: /data}
      volumes:
      - {name: config, configMap: {name: web}}
      - {name: data, emptyDir: {}}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  selector: {app: web}
  ports: [{name: http, port: 8080, targetPort: 8080}]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: accounts}
data:
  Caddyfile: |
    {
      admin off
      auto_https off
      grace_period 8s
    }
    :9000 {
      respond /healthz "ok"
      @internal header X-Forwarded-Uri /internal/*
      handle /session {
        respond @internal "sign in first" 401
        header X-User guest
        respond 204
      }
    }
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: accounts}
spec:
  replicas: 2
  strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}
  selector: {matchLabels: {app: accounts}}
  template:
    metadata: {labels: {app: accounts}}
    spec:
      terminationGracePeriodSeconds: 20
      containers:
      - name: accounts
        image: servers:1
        command: ["caddy", "run", "--config", "/app/Caddyfile", "--adapter", "caddyfile"]
        ports: [{containerPort: 9000}]
        resources: {requests: {cpu: 10m}}
        readinessProbe: {httpGet: {path: /healthz, port: 9000}, periodSeconds: 1, timeoutSeconds: 2, failureThreshold: 3}
        livenessProbe: {httpGet: {path: /healthz, port: 9000}, initialDelaySeconds: 5, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 10}
        lifecycle: {preStop: {exec: {command: [sleep, "5"]}}}
        volumeMounts:
        - {name: config, mountPath: /app}
        - {name: data, mountPath: /data}
      volumes:
      - {name: config, configMap: {name: accounts}}
      - {name: data, emptyDir: {}}
---
apiVersion: v1
kind: Service
metadata: {name: accounts}
spec:
  selector: {app: accounts}
  ports: [{name: http, port: 9000, targetPort: 9000}]
