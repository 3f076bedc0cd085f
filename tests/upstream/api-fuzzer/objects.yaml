# A valid object of each kind that neither the examples nor kinds.yaml have, and pods with many fields. The fuzzer mutates them.
apiVersion: v1
kind: Pod
metadata: {name: pod, labels: {a: b}}
spec: {containers: [{name: c, image: i}]}
---
apiVersion: v1
kind: Pod
metadata: {name: web, labels: {app: web}, annotations: {a: b}}
spec:
  restartPolicy: OnFailure
  terminationGracePeriodSeconds: 5
  nodeSelector: {kubernetes.io/os: linux}
  securityContext: {runAsUser: 1000, fsGroup: 2000, seccompProfile: {type: RuntimeDefault}}
  tolerations: [{key: gpu, operator: Exists, effect: NoSchedule}]
  topologySpreadConstraints:
    - {maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: web}}}
  affinity:
    podAntiAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: web}}}
  initContainers:
    - {name: setup, image: "busybox:1.36", command: [sh, -c, "true"], volumeMounts: [{name: data, mountPath: /data}]}
    - {name: proxy, image: "proxy:1", restartPolicy: Always, startupProbe: {tcpSocket: {port: 15000}}}
  containers:
    - name: web
      image: "nginx:1.27"
      ports: [{name: http, containerPort: 80}, {containerPort: 443, protocol: TCP}]
      env:
        - {name: MODE, value: fast}
        - {name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
        - {name: PASSWORD, valueFrom: {secretKeyRef: {name: web, key: password, optional: true}}}
        - {name: LIMIT, valueFrom: {resourceFieldRef: {resource: limits.memory}}}
      envFrom: [{configMapRef: {name: web, optional: true}}]
      resources: {requests: {cpu: 100m, memory: 64Mi}, limits: {memory: 128Mi}}
      volumeMounts: [{name: data, mountPath: /data}, {name: settings, mountPath: /etc/web, readOnly: true}]
      livenessProbe: {httpGet: {path: /healthz, port: http}, periodSeconds: 5}
      readinessProbe: {exec: {command: [cat, /ready]}}
      lifecycle: {preStop: {sleep: {seconds: 3}}}
      securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
  volumes:
    - {name: data, emptyDir: {sizeLimit: 1Gi}}
    - {name: settings, projected: {sources: [{configMap: {name: web}}, {downwardAPI: {items: [{path: labels, fieldRef: {fieldPath: metadata.labels}}]}}]}}
    - {name: claim, persistentVolumeClaim: {claimName: data}}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: logger}
spec:
  selector: {matchLabels: {app: logger}}
  updateStrategy: {type: RollingUpdate, rollingUpdate: {maxUnavailable: 1}}
  template: {metadata: {labels: {app: logger}}, spec: {hostNetwork: true, containers: [{name: c, image: i, ports: [{containerPort: 80, hostPort: 80}]}]}}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata: {name: replicas, labels: {a: b}}
spec:
  replicas: 2
  selector: {matchExpressions: [{key: a, operator: In, values: [b]}]}
  template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: i}]}}
---
apiVersion: v1
kind: Event
metadata: {name: old-event}
involvedObject: {kind: Pod, name: pod, namespace: apidiff, apiVersion: v1}
reason: Started
message: Started container c
type: Normal
source: {component: kubelet, host: n1}
firstTimestamp: "2026-01-01T00:00:00Z"
lastTimestamp: "2026-01-01T00:01:00Z"
count: 2
---
apiVersion: events.k8s.io/v1
kind: Event
metadata: {name: event}
eventTime: "2026-01-01T00:00:00.000000Z"
reportingController: example.com/controller
reportingInstance: one
action: Binding
reason: Scheduled
regarding: {kind: Pod, name: pod, namespace: apidiff, apiVersion: v1}
note: Assigned pod to n1
type: Normal
---
apiVersion: v1
kind: Endpoints
metadata: {name: endpoints}
subsets: [{addresses: [{ip: 10.1.2.3, nodeName: n1, targetRef: {kind: Pod, name: pod}}], notReadyAddresses: [{ip: 10.1.2.4}], ports: [{name: http, port: 80}]}]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: slice, labels: {kubernetes.io/service-name: web}}
addressType: IPv4
endpoints: [{addresses: [10.1.2.3], conditions: {ready: true}, nodeName: n1, zone: a, hints: {forZones: [{name: a}]}}]
ports: [{name: http, port: 80, protocol: TCP}]
---
apiVersion: v1
kind: Secret
metadata: {name: login}
type: kubernetes.io/basic-auth
stringData: {username: jane, password: secret}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: reader}
rules: [{apiGroups: [""], resources: [pods, pods/log], verbs: [get, list, watch]}, {apiGroups: [apps], resources: [deployments], resourceNames: [web], verbs: [update]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: readers}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: reader}
subjects: [{kind: User, name: nobody, apiGroup: rbac.authorization.k8s.io}, {kind: ServiceAccount, name: robot, namespace: apidiff}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: health}
rules: [{nonResourceURLs: [/healthz, /healthz/*], verbs: [get]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: sum}
aggregationRule: {clusterRoleSelectors: [{matchLabels: {no: where}}]}
rules: []
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: all-readers}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view}
subjects: [{kind: Group, name: nobodies, apiGroup: rbac.authorization.k8s.io}]
---
apiVersion: authorization.k8s.io/v1
kind: SubjectAccessReview
metadata: {}
spec: {user: jane, groups: [readers], resourceAttributes: {namespace: apidiff, verb: get, resource: pods}}
---
apiVersion: authorization.k8s.io/v1
kind: LocalSubjectAccessReview
metadata: {namespace: apidiff}
spec: {user: jane, resourceAttributes: {namespace: apidiff, verb: delete, group: apps, resource: deployments, name: web}}
---
apiVersion: authorization.k8s.io/v1
kind: SelfSubjectAccessReview
metadata: {}
spec: {nonResourceAttributes: {path: /metrics, verb: get}}
---
apiVersion: authorization.k8s.io/v1
kind: SelfSubjectRulesReview
metadata: {}
spec: {namespace: apidiff}
---
apiVersion: certificates.k8s.io/v1
kind: CertificateSigningRequest
metadata: {name: request}
spec:
  request: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUlHT01FSUNBUUF3RHpFTk1Bc0dBMVVFQXd3RWFtRnVaVEFxTUFVR0F5dGxjQU1oQUEyYUJqNlpEU1cyZWZIRAo5L0czVVVhdWRtTDM0dVY2UHhxenNBcUFCY0plb0FBd0JRWURLMlZ3QTBFQWRWRnd4d3JkQlVXUWNadDZxdjVYCkVCNHdobHI0OWZ5UURwRG5UeVVJN1FxM2RsdElJZVN0QXp0VmhxWmNwdFI1VnYrTDBJM0pzRHRDUGFKRlphd0IKRGc9PQotLS0tLUVORCBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0K
  signerName: example.com/signer
  usages: [client auth, digital signature]
---
apiVersion: networking.k8s.io/v1
kind: IPAddress
metadata: {name: 192.168.7.9}
spec: {parentRef: {resource: services, name: web, namespace: apidiff}}
---
apiVersion: networking.k8s.io/v1
kind: ServiceCIDR
metadata: {name: more}
spec: {cidrs: [192.168.0.0/24]}
---
apiVersion: node.k8s.io/v1
kind: RuntimeClass
metadata: {name: sandbox}
handler: sandbox
overhead: {podFixed: {memory: 64Mi}}
scheduling: {nodeSelector: {sandbox: "true"}}
---
apiVersion: storage.k8s.io/v1
kind: VolumeAttributesClass
metadata: {name: fast}
driverName: disk.example.com
parameters: {iops: "1000"}
---
apiVersion: resource.k8s.io/v1
kind: DeviceClass
metadata: {name: gpu}
spec: {selectors: [{cel: {expression: device.driver == 'gpu.example.com'}}]}
---
apiVersion: resource.k8s.io/v1
kind: ResourceSlice
metadata: {name: node-gpus}
spec:
  driver: gpu.example.com
  nodeName: n1
  pool: {name: n1, generation: 1, resourceSliceCount: 1}
  devices: [{name: gpu-0, attributes: {model: {string: big}}, capacity: {memory: {value: 80Gi}}}, {name: gpu-1}]
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaim
metadata: {name: one-gpu}
spec:
  devices:
    requests: [{name: gpu, exactly: {deviceClassName: gpu, count: 1, allocationMode: ExactCount}}]
    constraints: [{requests: [gpu], matchAttribute: gpu.example.com/model}]
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaimTemplate
metadata: {name: any-gpu}
spec: {spec: {devices: {requests: [{name: gpu, firstAvailable: [{name: big, deviceClassName: gpu}, {name: small, deviceClassName: small}]}]}}}
