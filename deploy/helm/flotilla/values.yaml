# The cluster that runs inside of the pod.
controlPlanes: 3
workers: 3
# true: each machine is a pod of its own, with a disk of its own. So the cluster can be larger than a node, and a pod that is killed is a
# machine without power. Faults are fewer then: docs/kubernetes.md says which.
podPerMachine: false
# "fast" replaces the pods of a dead node after half a minute instead of five.
failover: default
# Further fields of Flotilla's cluster file (docs/cluster-file.md), such as flags, featureGates or nodes. `nodes` replaces the numbers above.
clusterFile: {}

image:
  repository: flotilla/machine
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

# What each pod gets with podPerMachine.
machineResources:
  requests: { cpu: 250m, memory: 1Gi }
# With podPerMachine, addresses of the machines, and of the pods and Services of the cluster in them. Your own cluster must not use them.
ranges:
  machines: 10.200.0.0/16
  pods: 10.201.0.0/16
  services: 10.202.0.0/16

persistence:
  # Without it, the cluster is gone when its pod is.
  enabled: true
  # Empty: the default class of your cluster.
  storageClassName: ""
  size: 10Gi
  accessModes: [ReadWriteOnce]
  # What happens to the data at `helm uninstall`: Retain or Delete.
  whenDeleted: Retain

service:
  type: ClusterIP
  annotations: {}
  # Only for the type NodePort or LoadBalancer. Empty: any free port.
  nodePorts: { api: "", page: "", services: "" }
  loadBalancerSourceRanges: []

# Makes the live page reachable at a host name. Whoever has its link, with the token, controls the cluster in the pod.
ingress:
  enabled: false
  className: ""
  annotations: {}
  host: flotilla.example.com
  # The Secret with the certificate. Without one, browsers use http.
  tlsSecretName: ""

# A Secret whose key `token` opens the live page. Without it, Flotilla makes a token, which `flotilla open --print` shows.
pageTokenSecret: ""

# Experimental.
# Installs no cluster, but the controller that makes one for each student of a Classroom (docs/kubernetes.md). The values above then
# apply to the clusters of all students, and those of `ingress` to the entrance to their pages.
classroom:
  enabled: false
  # Each student's page is at a name below this one. All of these names must lead to your Ingress controller.
  domain: class.example.com
  resources:
    requests: { cpu: 50m, memory: 128Mi }

# Every privilege of the pod. docs/kubernetes.md says what each of them is for.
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
# Further environment variables, such as HTTPS_PROXY for the images that the cluster pulls.
env: []
