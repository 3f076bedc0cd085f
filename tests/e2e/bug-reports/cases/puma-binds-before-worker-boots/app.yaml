apiVersion: v1
kind: ConfigMap
metadata: {name: web}
data:
  puma.rb: |
    environment "production"
    bind "tcp://0.0.0.0:8080"
    threads 16, 16
    raise_exception_on_sigterm false
    workers 1
    silence_single_worker_warning
  config.ru: |
    require "sinatra/base"
    require "json"

    # Stands in for the initializers and eager loading of a large application.
    RATES = (1..8).to_h { |zone| sleep 1; [zone, 250 + zone * 75] }.freeze

    class Tariffs < Sinatra::Base
      after { headers "Connection" => "close" if File.exist?("/tmp/draining") }

      get "/" do
        content_type :json
        JSON.generate(RATES)
      end
    end

    run Tariffs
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
      volumes: [{name: app, configMap: {name: web}}]
      containers:
      - name: web
        image: servers:1
        command: [puma, -C, /app/puma.rb, /app/config.ru]
        ports: [{containerPort: 8080}]
        resources: {requests: {cpu: 10m}}
        readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 1, timeoutSeconds: 2}
        volumeMounts: [{name: app, mountPath: /app}]
        lifecycle: {preStop: {exec: {command: [sh, -c, 'touch /tmp/draining; sleep 5']}}}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  selector: {app: web}
  ports: [{port: 8080, targetPort: 8080}]
