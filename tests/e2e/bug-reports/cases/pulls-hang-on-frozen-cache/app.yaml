apiVersion: v1
kind: ConfigMap
metadata:
  name: files
data:
  registry.yml: |
    version: 0.1
    log:
      level: error
      accesslog:
        disabled: true
    storage:
      filesystem:
        rootdirectory: /tmp/store
      cache:
        blobdescriptor: redis
    http:
      addr: :8080
      secret: example
      draintimeout: 10s
    redis:
      addr: redis:6379
      pool:
        maxidle: 3
        maxactive: 500
        idletimeout: 60s
  start.sh: |
    set -e
    digest=a3fe495fe8a4b4e405f40e92837ef334069dba5352904bb99329edb0279f0706
    root=/tmp/store/docker/registry/v2
    blob=$root/blobs/sha256/a3/$digest
    link=$root/repositories/base/_layers/sha256/$digest
    mkdir -p $blob $link
    printf 'a small layer' > $blob/data
    printf sha256:$digest > $link/link
    exec docker-registry serve /app/registry.yml
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: redis
spec:
  replicas: 1
  selector:
    matchLabels:
      app: redis
  template:
    metadata:
      labels:
        app: redis
    spec:
      terminationGracePeriodSeconds: 15
      containers:
        - name: redis
          image: servers:1
          command:
            - redis-server
            - "--save"
            - ""
            - "--protected-mode"
            - "no"
            - "--dir"
            - /tmp
          ports:
            - name: redis
              containerPort: 6379
          readinessProbe:
            tcpSocket:
              port: 6379
            periodSeconds: 1
          lifecycle:
            preStop:
              exec:
                command:
                  - sleep
                  - "3"
          volumeMounts:
            - name: files
              mountPath: /app
      volumes:
        - name: files
          configMap:
            name: files
---
apiVersion: v1
kind: Service
metadata:
  name: redis
spec:
  selector:
    app: redis
  ports:
    - name: redis
      port: 6379
      targetPort: 6379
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
      terminationGracePeriodSeconds: 15
      containers:
        - name: web
          image: servers:1
          command:
            - sh
            - /app/start.sh
          ports:
            - name: http
              containerPort: 8080
          readinessProbe:
            httpGet:
              path: /
              port: 8080
            periodSeconds: 1
          lifecycle:
            preStop:
              exec:
                command:
                  - sleep
                  - "3"
          volumeMounts:
            - name: files
              mountPath: /app
      volumes:
        - name: files
          configMap:
            name: files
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
