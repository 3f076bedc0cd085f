# One MariaDB server, whose commits don't wait for the disk.
apiVersion: v1
kind: Secret
metadata: {name: db}
stringData: {password: only-a-test}
---
apiVersion: v1
kind: Service
metadata: {name: db}
spec:
  selector: {app: db}
  ports: [{name: mysql, port: 3306}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  serviceName: db
  selector:
    matchLabels: {app: db}
  template:
    metadata:
      labels: {app: db}
    spec:
      securityContext: {runAsUser: 999, fsGroup: 999}
      containers:
        - name: db
          image: servers:databases
          env: [{name: MARIADB_ROOT_PASSWORD, valueFrom: {secretKeyRef: {name: db, key: password}}}]
          command: [sh, -ec]
          args:
            - |
              if [ ! -e /data/db ]; then
                mariadb-install-db --no-defaults --datadir=/data/db --skip-name-resolve --innodb-log-file-size=8M
                sync -f /data
              fi
              echo "GRANT ALL ON *.* TO root@'%' IDENTIFIED BY '$MARIADB_ROOT_PASSWORD';" > /tmp/init.sql
              exec mariadbd --no-defaults --datadir=/data/db --socket=/tmp/socket --skip-name-resolve --init-file=/tmp/init.sql \
                --innodb-log-file-size=8M --innodb-flush-log-at-trx-commit=0 --innodb-flush-log-at-timeout=30
          readinessProbe: {tcpSocket: {port: 3306}, periodSeconds: 1}
          volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 500Mi}}}
