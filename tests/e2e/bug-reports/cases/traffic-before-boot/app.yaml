apiVersion: v1
kind: ConfigMap
metadata:
  name: code
data:
  config.ru: |
    require 'sinatra/base'
    sleep 5 # fetch and load the models
    class Web < Sinatra::Base
      get('/healthz') { 'ok' }
      get('/') { sleep 0.01; 'prediction' }
    end
    run Web
  unicorn.rb: |
    listen 8080
    worker_processes 3
    preload_app true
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
      terminationGracePeriodSeconds: 12
      volumes:
      - name: code
        configMap:
          name: code
      containers:
      - name: web
        image: servers:1
        command:
        - "unicorn"
        - "-E"
        - "production"
        - "-c"
        - "/app/unicorn.rb"
        - "/app/config.ru"
        ports:
        - containerPort: 8080
        volumeMounts:
        - name: code
          mountPath: /app
        lifecycle:
          preStop:
            exec:
              command:
              - sh
              - -c
              - sleep 3; kill -QUIT 1; sleep 1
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
