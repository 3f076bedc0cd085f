apiVersion: v1
kind: ConfigMap
metadata:
  name: app
data:
  unicorn.rb: |
    listen 8080
    worker_processes 8
    timeout 10
    preload_app true
  config.ru: |
    require "sinatra/base"
    require "json"

    class Claims < Sinatra::Base
      get("/healthz") { "ok" }

      get "/summary" do
        fees = { hearing: 38_000, travel: 4_250 }
        sleep 0.6 # assessing the claim
        content_type :json
        { fees: fees, total: fees.values.sum }.to_json
      end
    end

    run Claims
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
  strategy:
    rollingUpdate:
      maxUnavailable: 0
      maxSurge: 1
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
        - unicorn
        - -E
        - production
        - -c
        - /app/unicorn.rb
        - /app/config.ru
        ports:
        - containerPort: 8080
        resources:
          requests:
            cpu: 10m
        readinessProbe:
          httpGet:
            path: /healthz
            port: 8080
          periodSeconds: 2
          timeoutSeconds: 2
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
  - port: 8080
    targetPort: 8080
