# Three Redis servers, each with a Sentinel. Sentinel fails over when the primary hasn't responded for two seconds.
apiVersion: v1
kind: Namespace
metadata: {name: redis}
---
apiVersion: v1
kind: Secret
metadata: {name: redis, namespace: redis}
stringData: {password: only-an-example}
---
apiVersion: v1
kind: Service
metadata: {name: redis, namespace: redis}
spec:
  clusterIP: None
  selector: {app: redis}
  ports: [{name: redis, port: 6379}]
---
apiVersion: v1
kind: Service
metadata: {name: sentinel, namespace: redis}
spec:
  selector: {app: redis}
  ports: [{name: sentinel, port: 26379}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: redis, namespace: redis}
spec:
  serviceName: redis
  replicas: 3
  selector:
    matchLabels: {app: redis}
  template:
    metadata:
      labels: {app: redis}
    spec:
      terminationGracePeriodSeconds: 2
      topologySpreadConstraints:
        - {maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app: redis}}}
      initContainers:
        - name: configure
          image: redis:7.0
          env: &env
            - {name: REDISCLI_AUTH, valueFrom: {secretKeyRef: {name: redis, key: password}}}
            - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
          command: [sh, -c]
          args:
            - |
              # Sentinel gets IP addresses, because it blocks while it resolves a name, and then suspends failovers (TILT).
              ask_sentinel() {
                timeout 10 env -u REDISCLI_AUTH redis-cli -h sentinel -p 26379 sentinel get-master-addr-by-name mymaster | head -n 1
              }
              live_primary() {
                ip=`ask_sentinel`
                [ -n "$ip" ] && timeout 5 redis-cli -h $ip role | grep -qx master && echo $ip
              }
              # Only the first pod begins as the primary, and only once.
              if [ $HOSTNAME = redis-0 ] && [ ! -e /data/appendonlydir ]; then primary=$POD_IP; fi
              # When all nodes reboot, as in the restore of a snapshot, no Sentinel responds. The last primary then resumes.
              if [ -s /config/redis.conf ] && ! grep -q ^replicaof /config/redis.conf && [ -z "`ask_sentinel`" ]; then primary=$POD_IP; fi
              until [ -n "$primary" ]; do primary=`live_primary` || sleep 1; done
              cat > /config/redis.conf <<END
              dir /data
              appendonly yes
              requirepass $REDISCLI_AUTH
              masterauth $REDISCLI_AUTH
              repl-diskless-sync-delay 0
              END
              [ $primary = $POD_IP ] || echo "replicaof $primary 6379" >> /config/redis.conf
              cat > /config/sentinel.conf <<END
              sentinel myid `echo $HOSTNAME | sha1sum | cut -c 1-40`
              sentinel monitor mymaster $primary 6379 2
              sentinel auth-pass mymaster $REDISCLI_AUTH
              sentinel down-after-milliseconds mymaster 2000
              sentinel failover-timeout mymaster 5000
              END
          volumeMounts: [{name: config, mountPath: /config}, {name: data, mountPath: /data}]
      containers:
        - name: redis
          image: redis:7.0
          command: [redis-server, /config/redis.conf]
          env: *env
          # A replica is ready when it is in sync.
          readinessProbe:
            exec: {command: [sh, -c, "redis-cli info replication | grep -qE 'role:master|master_link_status:up'"]}
            periodSeconds: 5
            timeoutSeconds: 15
          volumeMounts: [{name: config, mountPath: /config}, {name: data, mountPath: /data}]
        - name: sentinel
          image: redis:7.0
          command: [redis-server, /config/sentinel.conf, --sentinel]
          # Sentinel only asks the primary for its replicas every 10 seconds. Until it knows one, it can't fail over.
          startupProbe:
            exec: {command: [sh, -c, "! grep -q ^replicaof /config/redis.conf || redis-cli -p 26379 sentinel replicas mymaster | grep -q slave"]}
            periodSeconds: 1
            timeoutSeconds: 15
            failureThreshold: 300
          readinessProbe: {tcpSocket: {port: 26379}, periodSeconds: 2}
          volumeMounts: [{name: config, mountPath: /config}]
      volumes: [{name: config, emptyDir: {}}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 100Mi}}}
