apiVersion: v1
kind: ConfigMap
metadata:
  name: code
data:
  start.sh: |
    mkdir -p /srv/tmp/pids
    exec rackup -s puma -E production -o 0.0.0.0 -p 8080 -P /srv/tmp/pids/server.pid /app/config.ru
  config.ru: |
    require 'sinatra/base'

    class Shop < Sinatra::Base
      set :environment, :production
      after { headers 'Connection' => 'close' if File.exist?('/tmp/leaving') }

      get('/healthz') { 'ok' }

      get '/' do
        sleep 0.01
        "projects\n"
      end
    end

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
            - tini
            - "--"
            - sh
            - /app/start.sh
          ports:
            - containerPort: 8080
          volumeMounts:
            - name: code
              mountPath: /app
            - name: tmp
              mountPath: /srv/tmp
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
                  - sh
                  - "-c"
                  - "touch /tmp/leaving; sleep 3"
      volumes:
        - name: code
          configMap:
            name: code
        - name: tmp
          emptyDir: {}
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
