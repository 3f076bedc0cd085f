apiVersion: v1
kind: ConfigMap
metadata:
  name: files
data:
  nginx.conf: |
    daemon off;
    user www-data;
    worker_processes 1;
    pid /tmp/nginx.pid;
    error_log stderr warn;
    events {
      worker_connections 1024;
    }
    http {
      access_log off;
      client_body_temp_path /tmp/client_body;
      proxy_temp_path /tmp/proxy;
      fastcgi_temp_path /tmp/fastcgi;
      uwsgi_temp_path /tmp/uwsgi;
      scgi_temp_path /tmp/scgi;
      resolver @DNS@ ipv6=off;
      server {
        listen 8080;
        location = /healthz {
          return 200 "ok\n";
        }
        location / {
          proxy_pass http://@BACKEND@:8080;
          proxy_connect_timeout 1s;
          proxy_read_timeout 2s;
        }
      }
    }
  start.sh: |
    set -e
    backend=distributor.$NAMESPACE.svc.cluster.local
    while read -r key value; do
      if [ "$key" = nameserver ]; then dns=$value; break; fi
    done < /etc/resolv.conf
    until curl -fs -m 1 -o /dev/null "http://$backend:8080/-/ready"; do sleep 1; done
    busybox sed "s/@DNS@/$dns/; s/@BACKEND@/$backend/" /app/nginx.conf > /tmp/nginx.conf
    exec nginx -e stderr -c /tmp/nginx.conf
---
apiVersion: v1
kind: Service
metadata:
  name: distributor
spec:
  clusterIP: "None"
  selector:
    app: distributor
  ports:
    - name: http
      port: 8080
      targetPort: 8080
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
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: distributor
spec:
  replicas: 2
  selector:
    matchLabels:
      app: distributor
  template:
    metadata:
      labels:
        app: distributor
    spec:
      terminationGracePeriodSeconds: 15
      containers:
        - name: distributor
          image: servers:1
          command:
            - prometheus-pushgateway
            - "--web.listen-address=:8080"
            - "--persistence.file="
          ports:
            - name: http
              containerPort: 8080
          readinessProbe:
            httpGet:
              path: /-/ready
              port: 8080
            periodSeconds: 1
          lifecycle:
            preStop:
              exec:
                command:
                  - sleep
                  - "8"
          volumeMounts:
            - name: files
              mountPath: /app
      volumes:
        - name: files
          configMap:
            name: files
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
              path: /healthz
              port: 8080
            periodSeconds: 1
          env:
            - name: NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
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
