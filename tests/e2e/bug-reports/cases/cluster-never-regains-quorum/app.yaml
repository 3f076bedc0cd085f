apiVersion: v1
kind: ConfigMap
metadata:
  name: app
data:
  Caddyfile: |
    {
      admin off
      auto_https off
      grace_period 3s
    }
    :8080 {
      root * /tmp/state
      @quorum file /quorum
      route {
        respond /peer "here" 200
        respond @quorum "ok" 200
        respond "no quorum" 503
      }
    }
  node.sh: |
    # Node 0 founds the cluster. Members are kept on disk; a node serves while it reaches a majority of them.
    mkdir -p /tmp/state
    me=$(cat /proc/sys/kernel/hostname)
    [ -s /data/members ] || printf '%s\n' store-0 "$me" | sort -u > /data/members
    while :; do
      up=0
      for node in store-0 store-1 store-2; do
        if [ "$node" = "$me" ] || curl -fs -m 1 -o /dev/null "http://$node.peers.$NAMESPACE.svc.cluster.local.:8080/peer"; then
          up=$((up + 1))
          grep -qx "$node" /data/members || echo "$node" >> /data/members
        fi
      done
      if [ $((up * 2)) -gt "$(wc -l < /data/members)" ]; then touch /tmp/state/quorum; else rm -f /tmp/state/quorum; fi
      sleep 1
    done &
    export HOME=/tmp
    exec caddy run --config /app/Caddyfile --adapter caddyfile
---
apiVersion: v1
kind: Service
metadata:
  name: store
spec:
  selector:
    app: store
  ports:
  - name: http
    port: 8080
    targetPort: 8080
---
apiVersion: v1
kind: Service
metadata:
  name: peers
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app: store
  ports:
  - name: peer
    port: 8080
    targetPort: 8080
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: store
spec:
  replicas: 3
  serviceName: peers
  podManagementPolicy: OrderedReady
  selector:
    matchLabels:
      app: store
  template:
    metadata:
      labels:
        app: store
    spec:
      terminationGracePeriodSeconds: 12
      containers:
      - name: store
        image: servers:1
        command:
        - sh
        - /app/node.sh
        env:
        - name: NAMESPACE
          valueFrom:
            fieldRef:
              fieldPath: metadata.namespace
        ports:
        - containerPort: 8080
        readinessProbe:
          httpGet:
            path: /ready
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
        - name: data
          mountPath: /data
      volumes:
      - name: app
        configMap:
          name: app
  volumeClaimTemplates:
  - metadata:
      name: data
    spec:
      accessModes:
      - ReadWriteOnce
      resources:
        requests:
          storage: 10Mi
