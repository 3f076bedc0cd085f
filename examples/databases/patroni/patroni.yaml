# Three PostgreSQL servers under Patroni, which keeps its leader lock in the Kubernetes API. Replication is asynchronous, as by default.
apiVersion: v1
kind: Namespace
metadata: {name: patroni}
---
apiVersion: v1
kind: Secret
metadata: {name: patroni, namespace: patroni}
stringData: {password: only-an-example}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: patroni, namespace: patroni}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: patroni, namespace: patroni}
rules:
  - {apiGroups: [""], resources: [configmaps], verbs: [create, get, list, patch, update, watch, delete]}
  - {apiGroups: [""], resources: [pods], verbs: [get, list, patch, update, watch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: patroni, namespace: patroni}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: patroni}
subjects: [{kind: ServiceAccount, name: patroni, namespace: patroni}]
---
# Patroni labels each pod with its role.
apiVersion: v1
kind: Service
metadata: {name: primary, namespace: patroni}
spec:
  selector: {app: patroni, role: master}
  ports: [{name: postgres, port: 5432}]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: settings, namespace: patroni}
data:
  patroni.yaml: |
    scope: db
    kubernetes: {namespace: patroni, labels: {app: patroni}}
    restapi: {listen: "0.0.0.0:8008"}
    bootstrap:
      dcs:
        ttl: 20
        loop_wait: 2
        retry_timeout: 5
        postgresql: {use_pg_rewind: true}
      initdb: [data-checksums]
    postgresql:
      listen: 0.0.0.0:5432
      bin_dir: /usr/lib/postgresql/15/bin
      data_dir: /data/postgres
      pgpass: /tmp/pgpass
      parameters: {unix_socket_directories: /tmp}
      remove_data_directory_on_rewind_failure: true
      basebackup: {checkpoint: fast}
      pg_hba: [local all all trust, host all all all md5, host replication replicator all md5]
      authentication:
        superuser: {username: postgres}
        replication: {username: replicator}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: patroni, namespace: patroni}
spec:
  serviceName: patroni
  replicas: 3
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: patroni}
  template:
    metadata:
      labels: {app: patroni, cluster-name: db}
    spec:
      serviceAccountName: patroni
      securityContext: {runAsUser: 101, runAsGroup: 103, fsGroup: 103, fsGroupChangePolicy: OnRootMismatch}
      terminationGracePeriodSeconds: 5
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: patroni}}}
      containers:
        - name: patroni
          image: ghcr.io/zalando/spilo-15:3.0-p1
          command: [patroni, /config/patroni.yaml]
          env:
            - {name: PATRONI_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: PATRONI_KUBERNETES_POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            - {name: PATRONI_POSTGRESQL_CONNECT_ADDRESS, value: "$(PATRONI_KUBERNETES_POD_IP):5432"}
            - {name: PATRONI_RESTAPI_CONNECT_ADDRESS, value: "$(PATRONI_KUBERNETES_POD_IP):8008"}
            - {name: PATRONI_SUPERUSER_PASSWORD, valueFrom: {secretKeyRef: {name: patroni, key: password}}}
            - {name: PATRONI_REPLICATION_PASSWORD, valueFrom: {secretKeyRef: {name: patroni, key: password}}}
          readinessProbe: {httpGet: {path: /readiness, port: 8008}, periodSeconds: 2}
          volumeMounts: [{name: data, mountPath: /data}, {name: config, mountPath: /config}]
      volumes: [{name: config, configMap: {name: settings}}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
