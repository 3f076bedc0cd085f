# A cluster of Flotilla in a namespace of your Kubernetes, without Helm: kubectl apply -f deploy/kubernetes.yaml
# docs/guides/helm.md explains it. The part after the namespace is written by `helm template`, and a test compares them.
apiVersion: v1
kind: Namespace
metadata: { name: flotilla, labels: { pod-security.kubernetes.io/enforce: privileged } }
---
# Source: flotilla/templates/cluster.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: flotilla
  namespace: flotilla
  labels:
    app.kubernetes.io/name: flotilla
    app.kubernetes.io/instance: flotilla
    app.kubernetes.io/version: "dev"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: flotilla-0.1.0
data:
  # The container applies each change of this file to the running cluster.
  cluster.yaml: |
    apiVersion: flotilla.dev/v1alpha1
    failover: default
    kind: Cluster
    nodes:
    - role: control-plane
    - role: control-plane
    - role: control-plane
    - role: worker
    - role: worker
    - role: worker
    runtime: process
---
# Source: flotilla/templates/cluster.yaml
apiVersion: v1
kind: Service
metadata:
  name: flotilla
  namespace: flotilla
  labels:
    app.kubernetes.io/name: flotilla
    app.kubernetes.io/instance: flotilla
    app.kubernetes.io/version: "dev"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: flotilla-0.1.0
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: flotilla
    app.kubernetes.io/instance: flotilla
  # The dashboard must stay reachable while an experiment has stopped the API server.
  publishNotReadyAddresses: true
  ports:
    - name: api
      port: 6443
      targetPort: api
    - name: dashboard
      port: 7069
      targetPort: dashboard
    - name: services
      port: 7080
      targetPort: services

---
# Source: flotilla/templates/cluster.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: flotilla
  namespace: flotilla
  labels:
    app.kubernetes.io/name: flotilla
    app.kubernetes.io/instance: flotilla
    app.kubernetes.io/version: "dev"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: flotilla-0.1.0
spec:
  serviceName: flotilla
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: flotilla
      app.kubernetes.io/instance: flotilla
  persistentVolumeClaimRetentionPolicy: { whenDeleted: Retain, whenScaled: Retain }
  volumeClaimTemplates:
    - metadata: { name: state }
      spec:
        accessModes: ["ReadWriteOnce"]
        resources: { requests: { storage: 10Gi } }
  template:
    metadata:
      labels:
        app.kubernetes.io/name: flotilla
        app.kubernetes.io/instance: flotilla
    spec:
      # Nothing in the pod uses the API of the cluster that it runs in.
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      containers:
        - name: flotilla
          image: flotilla/node:dev
          imagePullPolicy: IfNotPresent
          args: [up, --config=/etc/flotilla/cluster.yaml]
          env:
            # How the commands that Flotilla prints begin, and the one that removes the cluster.
            - { name: FLOTILLA_COMMAND, value: "kubectl exec -it -n flotilla flotilla-0 -- flotilla" }
            - { name: FLOTILLA_REMOVAL, value: "kubectl delete namespace flotilla" }
          ports:
            - { name: api, containerPort: 6443 }
            - { name: dashboard, containerPort: 7069 }
            - { name: services, containerPort: 7080 }
          # There is no liveness probe: experiments make the API fail on purpose, and Flotilla starts again what has died.
          readinessProbe:
            httpGet: { scheme: HTTPS, port: api, path: /readyz }
            timeoutSeconds: 5
          resources:
            requests:
              cpu: "1"
              memory: 3Gi
          securityContext:
            appArmorProfile:
              type: Unconfined
            capabilities:
              add:
              - NET_ADMIN
              - SYS_ADMIN
              - SYS_PTRACE
              - SYS_NICE
              - NET_RAW
              - NET_BIND_SERVICE
              - MKNOD
              - SYS_CHROOT
              - KILL
              - CHOWN
              - DAC_OVERRIDE
              - FOWNER
              - FSETID
              - SETUID
              - SETGID
              - SETPCAP
              - SETFCAP
              - AUDIT_WRITE
              drop:
              - ALL
            seccompProfile:
              type: Unconfined
          volumeMounts:
            - { name: state, mountPath: /var/lib/flotilla }
            - { name: cluster-file, mountPath: /etc/flotilla, readOnly: true }
      volumes:
        - { name: cluster-file, configMap: { name: flotilla } }
