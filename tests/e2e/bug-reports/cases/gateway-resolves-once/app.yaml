apiVersion: v1
kind: ConfigMap
metadata:
  name: app
data:
  nginx.conf: |
    daemon off;
    pid /tmp/nginx.pid;
    error_log stderr;
    events {}
    http {
      access_log off;
      client_body_temp_path /tmp/body;
      proxy_temp_path /tmp/proxy;
      fastcgi_temp_path /tmp/fastcgi;
      uwsgi_temp_path /tmp/uwsgi;
      scgi_temp_path /tmp/scgi;
      resolver @DNS@ valid=1s ipv6=off;
      resolver_timeout 2s;
      proxy_connect_timeout 1s;
      proxy_read_timeout 2s;
      proxy_next_upstream_tries 2;
      server {
        listen 8080;
        location = /healthz {
          return 200;
        }
        location / {
          proxy_pass http://distributor.@NS@.svc.cluster.local:8080;
        }
      }
    }
  gateway.sh: |
    dns=$(sed -n 's/^nameserver //p' /etc/resolv.conf | head -n 1)
    sed "s/@DNS@/$dns/; s/@NS@/$NAMESPACE/" /app/nginx.conf > /tmp/nginx.conf
    until curl -fs -m 1 -o /dev/null "http://distributor.$NAMESPACE.svc.cluster.local:8080/"; do sleep 0.5; done
    exec nginx -e stderr -c /tmp/nginx.conf
  Caddyfile: |
    {
      admin off
      auto_https off
      grace_period 3s
    }
    :8080 {
      respond "ok" 200
    }
---
apiVersion: v1
kind: Service
metadata:
  name: gateway
spec:
  selector:
    app: gateway
  ports:
  - name: http
    port: 8080
    targetPort: 8080
---
apiVersion: v1
kind: Service
metadata:
  name: distributor
spec:
  clusterIP: None
  selector:
    app: distributor
  ports:
  - name: http
    port: 8080
    targetPort: 8080
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: gateway
spec:
  replicas: 2
  selector:
    matchLabels:
      app: gateway
  template:
    metadata:
      labels:
        app: gateway
    spec:
      terminationGracePeriodSeconds: 12
      containers:
      - name: gateway
        image: servers:1
        command:
        - sh
        - /app/gateway.sh
        env:
        - name: NAMESPACE
          valueFrom:
            fieldRef:
              fieldPath: metadata.namespace
        ports:
        - containerPort: 8080
        readinessProbe:
          httpGet:
            path: /healthz
            port: 8080
          periodSeconds: 1
          timeoutSeconds: 2
        lifecycle:
          preStop:
            exec:
              command:
              - sleep
              - "3"
        volumeMounts:
        - name: app
          mountPath: /app
      volumes:
      - name: app
        configMap:
          name: app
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
      terminationGracePeriodSeconds: 12
      containers:
      - name: distributor
        image: servers:1
        command:
        - caddy
        - run
        - --config
        - /app/Caddyfile
        - --adapter
        - caddyfile
        env:
        - name: NAMESPACE
          valueFrom:
            fieldRef:
              fieldPath: metadata.namespace
        ports:
        - containerPort: 8080
        readinessProbe:
          httpGet:
            path: /
            port: 8080
          periodSeconds: 1
          timeoutSeconds: 2
        lifecycle:
          preStop:
            exec:
              command:
              - sleep
              - "3"
        volumeMounts:
        - name: app
          mountPath: /app
      volumes:
      - name: app
        configMap:
          name: app
