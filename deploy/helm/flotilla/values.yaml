# The cluster that runs inside of the pod.
controlPlanes: 3
workers: 3
# "fast" turns on the shortcuts in docs/guides/failover.md. The pods of a dead node are then replaced after half a minute instead of six.
failover: default
# Additional fields of Flotilla's cluster file (docs/guides/configuration.md), such as flags, featureGates or nodes. `nodes` replaces the numbers above.
clusterFile: {}

image:
  repository: flotilla/node
  # By default the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []
nameOverride: ""
fullnameOverride: ""

# 0 pauses the cluster and keeps its data. There can't be more than one pod, because it holds the whole cluster.
replicas: 1

resources:
  requests: { cpu: "1", memory: 3Gi }

persistence:
  # If disabled, the cluster's data is lost when its pod is deleted.
  enabled: true
  # Empty: the default StorageClass of your cluster.
  storageClassName: ""
  size: 10Gi
  accessModes: [ReadWriteOnce]
  # What happens to the data at `helm uninstall`: Retain or Delete.
  whenDeleted: Retain

service:
  type: ClusterIP
  annotations: {}
  # Only for the type NodePort or LoadBalancer. Empty: any free port.
  nodePorts: { api: "", dashboard: "", services: "" }
  loadBalancerSourceRanges: []

# Exposes the dashboard through an Ingress. Anyone who has its URL, including the token, controls the cluster in the pod.
ingress:
  enabled: false
  className: ""
  annotations: {}
  host: flotilla.example.com
  # The Secret with the certificate. Without one, browsers use http.
  tlsSecretName: ""

# A Secret whose key `token` holds the dashboard's access token. If empty, Flotilla generates a token, which `flotilla open --print` shows.
dashboardTokenSecret: ""

# Experimental.
# Instead of a cluster, installs the controller that creates one for each student of a Classroom (docs/guides/helm.md). The values above then
# apply to the clusters of all students, and those of `ingress` to the Ingress for their dashboards.
classroom:
  enabled: false
  # Each student's dashboard is at a subdomain of this domain. All subdomains must resolve to your Ingress controller.
  domain: class.example.com
  resources:
    requests: { cpu: 50m, memory: 128Mi }

# All privileges of the pod. docs/guides/helm.md explains why each is needed.
securityContext:
  capabilities:
    drop: [ALL]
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
  seccompProfile: { type: Unconfined }
  appArmorProfile: { type: Unconfined }
podSecurityContext: {}

podAnnotations: {}
podLabels: {}
nodeSelector: {}
tolerations: []
affinity: {}
priorityClassName: ""
# The command that removes the cluster, as Flotilla prints it. Empty: helm uninstall.
removal: ""
# Additional environment variables, such as HTTPS_PROXY for the images that the cluster pulls.
env: []
