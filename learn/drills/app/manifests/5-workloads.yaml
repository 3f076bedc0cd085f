apiVersion: apps/v1
kind: StatefulSet
metadata: {name: $db, labels: {app: $db}}
spec:
  serviceName: $db
  selector: {matchLabels: {app: $db}}
  template:
    metadata: {labels: {app: $db}}
    spec:
      terminationGracePeriodSeconds: 5
      containers:
      - name: db
        image: lab/shop:v1
        command: [shop, db]
        env:
        - {name: SHOP_PORT, value: "$dbPort"}
        - {name: DB_TOKEN, valueFrom: {secretKeyRef: {name: $db-credentials, key: token}}}
        ports: [{name: http, containerPort: $dbPort}]
        readinessProbe: {httpGet: {path: /healthz, port: http}, periodSeconds: 1, timeoutSeconds: 3}
        livenessProbe: {httpGet: {path: /healthz, port: http}, timeoutSeconds: 3}
        resources: {requests: {cpu: 10m, memory: 16Mi}, limits: {memory: 32Mi}}
        volumeMounts: [{name: data, mountPath: /var/lib/db}]
  volumeClaimTemplates:
  - metadata: {name: data}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Mi}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: $api, labels: {app: $api}}
spec:
  replicas: 2
  selector: {matchLabels: {app: $api}}
  template:
    metadata: {labels: {app: $api}}
    spec:
      serviceAccountName: $api
      terminationGracePeriodSeconds: 5
      containers:
      - name: api
        image: lab/shop:v1
        command: [shop, api]
        envFrom: [{configMapRef: {name: $api-env}}]
        env:
        - {name: SHOP_PORT, value: "$apiPort"}
        - {name: DB_TOKEN, valueFrom: {secretKeyRef: {name: $db-credentials, key: token}}}
        ports: [{name: http, containerPort: $apiPort}]
        readinessProbe: {httpGet: {path: /healthz, port: http}, periodSeconds: 1, timeoutSeconds: 3}
        livenessProbe: {httpGet: {path: /healthz, port: http}, timeoutSeconds: 3}
        resources: {requests: {cpu: 10m, memory: 16Mi}, limits: {memory: 64Mi}}
        volumeMounts: [{name: settings, mountPath: /etc/shop}]
      volumes: [{name: settings, configMap: {name: $api-settings}}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: $web, labels: {app: $web}}
spec:
  selector: {matchLabels: {app: $web}}
  template:
    metadata: {labels: {app: $web}}
    spec:
      terminationGracePeriodSeconds: 5
      containers:
      - name: web
        image: lab/shop:v1
        command: [shop, web]
        env: [{name: API_URL, value: "http://$api"}]
        ports: [{name: http, containerPort: 8080}]
        readinessProbe: {httpGet: {path: /healthz, port: http}, periodSeconds: 1, timeoutSeconds: 3}
        livenessProbe: {httpGet: {path: /healthz, port: http}, timeoutSeconds: 3}
        resources: {requests: {cpu: 10m, memory: 16Mi}, limits: {memory: 32Mi}}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: $api}
spec: {minAvailable: 1, selector: {matchLabels: {app: $api}}}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: report}
spec:
  schedule: 17 3 * * *
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 0
      template:
        metadata: {labels: {app: report}}
        spec:
          restartPolicy: Never
          terminationGracePeriodSeconds: 1
          containers:
          - name: report
            image: lab/shop:v1
            command: [shop, report]
            env:
            - {name: DB_URL, value: "http://$db"}
            - {name: DB_TOKEN, valueFrom: {secretKeyRef: {name: $db-credentials, key: token}}}
