apiVersion: v1
kind: ConfigMap
metadata: {name: web}
data:
  Caddyfile: |
    {
      admin off
      auto_https off
      grace_period 5s
    }
    :8080 {
      handle /healthz {
        respond "ok"
      }
      handle {
        reverse_proxy {
          dynamic a {
            name timetable
            port 8080
          }
          lb_policy round_robin
          transport http {
            dial_timeout 1s
            response_header_timeout 2s
          }
        }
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
      terminationGracePeriodSeconds: 15
      containers:
      - name: web
        image: servers:1
        command: ["caddy", "run", "--config", "/app/Caddyfile", "--adapter", "caddyfile"]
        env: [{name: HOME, value: /tmp}]
        ports: [{containerPort: 8080}]
        resources: {requests: {cpu: 10m}}
        readinessProbe: {httpGet: {path: /healthz, port: 8080}, periodSeconds: 1, timeoutSeconds: 2}
        lifecycle: {preStop: {exec: {command: [sleep, "5"]}}}
        volumeMounts: [{name: app, mountPath: /app}]
      volumes: [{name: app, configMap: {name: web}}]
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  selector: {app: web}
  ports: [{port: 8080}]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: timetable}
data:
  Caddyfile: |
    {
      admin off
      auto_https off
      grace_period 5s
    }
    :8080 {
      handle /healthz {
        respond "ok"
      }
      handle {
        header Content-Type application/json
        respond `{"route":"harbour","departures":["08:10","09:40"]}`
      }
    }
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: timetable}
spec:
  replicas: 2
  strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}
  selector: {matchLabels: {app: timetable}}
  template:
    metadata: {labels: {app: timetable}}
    spec:
      terminationGracePeriodSeconds: 20
      containers:
      - name: timetable
        image: servers:1
        command: ["caddy", "run", "--config", "/app/Caddyfile", "--adapter", "caddyfile"]
        env: [{name: HOME, value: /tmp}]
        ports: [{containerPort: 8080}]
        resources: {requests: {cpu: 10m}}
        readinessProbe: {httpGet: {path: /healthz, port: 8080}, periodSeconds: 1, timeoutSeconds: 2}
        lifecycle: {preStop: {exec: {command: [sleep, "10"]}}}
        volumeMounts: [{name: app, mountPath: /app}]
      volumes: [{name: app, configMap: {name: timetable}}]
---
apiVersion: v1
kind: Service
metadata: {name: timetable}
spec:
  clusterIP: None
  selector: {app: timetable}
  ports: [{port: 8080}]
