apiVersion: v1
kind: ConfigMap
metadata:
  name: code
data:
  unicorn.rb: |
    listen 8080
    worker_processes 18
    preload_app true
    timeout 30
  config.ru: |
    require 'sinatra/base'

    class Shop < Sinatra::Base
      set :environment, :production

      get('/healthz') { 'ok' }

      # Most pages are quick; about one in six is a report that takes seconds.
      get '/' do
        sleep(Random.urandom(1).ord < 43 ? 3.0 : 0.02)
        "done\n"
      end
    end

    Rack::MockRequest.new(Shop).get('/healthz') # load everything before forking
    run Shop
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
            - unicorn
            - "-E"
            - production
            - "-c"
            - /app/unicorn.rb
            - /app/config.ru
          ports:
            - containerPort: 8080
          volumeMounts:
            - name: code
              mountPath: /app
          readinessProbe:
            httpGet:
              path: /healthz
              port: 8080
            periodSeconds: 1
            timeoutSeconds: 3
          lifecycle:
            preStop:
              exec:
                command:
                  - sleep
                  - "2"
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
      targetPort: 8080
