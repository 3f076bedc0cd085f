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
      handle /healthz {
        respond "ok"
      }
      handle {
        reverse_proxy registry:5000 {
          fail_duration 60s
          max_fails 1
          transport http {
            dial_timeout 1s
            response_header_timeout 1500ms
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
metadata: {name: registry}
data:
  config.yml: |
    version: 0.1
    log: {level: warn, accesslog: {disabled: true}}
    storage:
      filesystem: {rootdirectory: /data}
      maintenance:
        uploadpurging: {enabled: false}
        readonly: {enabled: true}
    http:
      addr: ":5000"
      secret: example-only
      draintimeout: 8s
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: registry}
spec:
  replicas: 2
  strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}
  selector: {matchLabels: {app: registry}}
  template:
    metadata: {labels: {app: registry}}
    spec:
      terminationGracePeriodSeconds: 20
      containers:
      - name: registry
        image: servers:1
        command: ["sh", "-c", "mkdir -p /data/docker/registry/v2/repositories/base/_layers && exec docker-registry serve /app/config.yml"]
        ports: [{containerPort: 5000}]
        resources: {requests: {cpu: 10m}}
        readinessProbe: {httpGet: {path: /, port: 5000}, periodSeconds: 1, timeoutSeconds: 2, failureThreshold: 3}
        livenessProbe: {httpGet: {path: /, port: 5000}, initialDelaySeconds: 5, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 10}
        lifecycle: {preStop: {exec: {command: [sleep, "5"]}}}
        volumeMounts:
        - {name: config, mountPath: /app}
        - {name: data, mountPath: /data}
      volumes:
      - {name: config, configMap: {name: registry}}
      - {name: data, emptyDir: {}}
---
apiVersion: v1
kind: Service
metadata: {name: registry}
spec:
  selector: {app: registry}
  ports: [{name: http, port: 5000, targetPort: 5000}]
