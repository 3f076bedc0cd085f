apiVersion: v1
kind: ConfigMap
metadata:
  name: app
data:
  config.yml: |
    version: 0.1
    log:
      level: warn
      accesslog:
        disabled: true
    storage:
      filesystem:
        rootdirectory: /tmp/store
      cache:
        blobdescriptor: redis
    redis:
      addr: cache:6379
      dialtimeout: 100ms
      readtimeout: 100ms
      writetimeout: 100ms
      pool:
        maxidle: 8
        maxactive: 64
        idletimeout: 60s
    http:
      addr: :8080
      secret: depot
      draintimeout: 10s
    health:
      tcp:
        - addr: cache:6379
          timeout: 1s
          interval: 1s
          threshold: 2
  start.sh: |
    set -e
    d=31b1bea262a65f3b89522e134cef5e65962a5c1727666859ef2448fd439ccccf
    r=/tmp/store/docker/registry/v2
    mkdir -p $r/blobs/sha256/${d:0:2}/$d $r/repositories/base/_layers/sha256/$d
    printf 'base layer' > $r/blobs/sha256/${d:0:2}/$d/data
    printf sha256:$d > $r/repositories/base/_layers/sha256/$d/link
    exec docker-registry serve /app/config.yml
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  replicas: 2
  strategy:
    rollingUpdate:
      maxUnavailable: 0
      maxSurge: 1
  selector:
    matchLabels:
      app: web
  template:
    metadata:
      labels:
        app: web
    spec:
      terminationGracePeriodSeconds: 20
      containers:
      - name: web
        image: servers:1
        command:
        - bash
        - /app/start.sh
        ports:
        - containerPort: 8080
        resources:
          requests:
            cpu: 10m
        readinessProbe:
          httpGet:
            path: /
            port: 8080
          periodSeconds: 2
          timeoutSeconds: 2
        lifecycle:
          preStop:
            exec:
              command:
              - sleep
              - '3'
        volumeMounts:
        - name: app
          mountPath: /app
        livenessProbe:
          httpGet:
            path: /
            port: 8080
          initialDelaySeconds: 5
          periodSeconds: 2
          timeoutSeconds: 2
          failureThreshold: 3
      volumes:
      - name: app
        configMap:
          name: app
      initContainers:
      - name: wait
        image: servers:1
        resources:
          requests:
            cpu: 10m
        command:
        - bash
        - -c
        - until redis-cli -h cache ping; do sleep 1; done
---
apiVersion: v1
kind: Service
metadata:
  name: web
spec:
  selector:
    app: web
  ports:
  - port: 8080
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: cache
spec:
  replicas: 1
  strategy:
    rollingUpdate:
      maxUnavailable: 0
      maxSurge: 1
  selector:
    matchLabels:
      app: cache
  template:
    metadata:
      labels:
        app: cache
    spec:
      terminationGracePeriodSeconds: 20
      containers:
      - name: cache
        image: servers:1
        command:
        - redis-server
        - --save
        - ''
        - --protected-mode
        - 'no'
        ports:
        - containerPort: 6379
        resources:
          requests:
            cpu: 10m
        readinessProbe:
          tcpSocket:
            port: 6379
          periodSeconds: 2
          timeoutSeconds: 2
        lifecycle:
          preStop:
            exec:
              command:
              - sleep
              - '1'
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
  name: cache
spec:
  selector:
    app: cache
  ports:
  - port: 6379
