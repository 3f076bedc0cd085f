# One RabbitMQ broker, with its data on a volume.
apiVersion: v1
kind: Service
metadata: {name: bus}
spec:
  selector: {app: bus}
  ports: [{name: amqp, port: 5672}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: bus}
spec:
  serviceName: bus
  selector:
    matchLabels: {app: bus}
  template:
    metadata:
      labels: {app: bus}
    spec:
      securityContext: {runAsUser: 999, fsGroup: 999}
      containers:
        - name: bus
          image: servers:databases
          env:
            - {name: RABBITMQ_DEFAULT_USER, value: shop}
            - {name: RABBITMQ_DEFAULT_PASS, value: only-a-test}
            - {name: RABBITMQ_NODENAME, value: rabbit@localhost}
            - {name: RABBITMQ_MNESIA_BASE, value: /data/mnesia}
            - {name: RABBITMQ_LOGS, value: "-"}
            - {name: RABBITMQ_LOG_BASE, value: /tmp}
            - {name: RABBITMQ_ENABLED_PLUGINS_FILE, value: /tmp/plugins}
            - {name: HOME, value: /tmp}
          command: [/usr/lib/rabbitmq/bin/rabbitmq-server]
          readinessProbe: {tcpSocket: {port: 5672}, periodSeconds: 1}
          volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 500Mi}}}
