# One PostgreSQL server. To turn fsync off: kubectl -n postgres set env statefulset/postgres FSYNC=off
apiVersion: v1
kind: Namespace
metadata: {name: postgres}
---
apiVersion: v1
kind: Secret
metadata: {name: postgres, namespace: postgres}
stringData: {password: only-an-example}
---
apiVersion: v1
kind: Service
metadata: {name: postgres, namespace: postgres}
spec:
  selector: {app: postgres}
  ports: [{name: postgres, port: 5432}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: postgres, namespace: postgres}
spec:
  serviceName: postgres
  selector:
    matchLabels: {app: postgres}
  template:
    metadata:
      labels: {app: postgres}
    spec:
      securityContext: {runAsUser: 999, runAsGroup: 999, fsGroup: 999}
      terminationGracePeriodSeconds: 5
      containers:
        - name: postgres
          image: postgres:15
          env:
            - {name: FSYNC, value: "on"}
            - {name: PGDATA, value: /data/postgres}
            - {name: PGHOST, value: /tmp}
          command: [sh, -ec]
          args:
            - |
              if [ ! -e $PGDATA/PG_VERSION ]; then
                initdb --pwfile /secret/password --auth-local trust --auth-host scram-sha-256
                echo "host all all all scram-sha-256" >> $PGDATA/pg_hba.conf
                sync -f $PGDATA
              fi
              chmod 700 $PGDATA # fsGroup has opened it up
              rm -f $PGDATA/postmaster.pid # with fsync=off, a power failure leaves it empty, which stops the server
              exec postgres -c "listen_addresses=*" -c unix_socket_directories=/tmp -c fsync=$FSYNC
          readinessProbe: {tcpSocket: {port: 5432}, periodSeconds: 2}
          volumeMounts: [{name: data, mountPath: /data}, {name: secret, mountPath: /secret}]
      volumes: [{name: secret, secret: {secretName: postgres}}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 500Mi}}}
