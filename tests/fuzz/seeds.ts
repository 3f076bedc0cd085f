// Valid files of the formats, and with the fields, that examples/ doesn't have.

import { STATE_FORMAT } from "@flotilla/process/state-format.ts";

export const KIND_CLUSTER = `
kind: Cluster
apiVersion: kind.x-k8s.io/v1alpha4
name: dev
featureGates: {SidecarContainers: true}
runtimeConfig: {api/alpha: "false"}
networking: {ipFamily: ipv4, podSubnet: 10.200.0.0/16, apiServerPort: 7443, kubeProxyMode: iptables}
kubeadmConfigPatches:
  - |
    kind: ClusterConfiguration
    apiServer:
      certSANs: [example.test]
      extraArgs: [{name: v, value: "2"}]
      extraVolumes: [{name: a, hostPath: /tmp, mountPath: /a}]
    etcd: {local: {extraArgs: {snapshot-count: "5"}}}
  - |
    kind: KubeletConfiguration
    maxPods: 20
    registerWithTaints: [{key: a, effect: NoSchedule}]
    tracing: {endpoint: "localhost:4317"}
    evictionHard: {memory.available: 100Mi}
  - |
    kind: KubeProxyConfiguration
    mode: nftables
    metricsBindAddress: 0.0.0.0
kubeadmConfigPatchesJSON6902:
  - group: kubeadm.k8s.io
    version: v1beta3
    kind: ClusterConfiguration
    patch: |
      - op: add
        path: /apiServer/certSANs/-
        value: other.test
nodes:
  - role: control-plane
    extraPortMappings: [{containerPort: 80, hostPort: 8080, protocol: tcp}]
    kubeadmConfigPatches:
      - |
        kind: InitConfiguration
        nodeRegistration:
          kubeletExtraArgs: {node-labels: ingress-ready=true}
          taints: [{key: a, effect: NoSchedule}]
  - role: worker
    labels: {tier: 1}
    extraMounts: [{hostPath: /tmp, containerPath: /data, readOnly: true}]
`;

export const MANIFESTS = `
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, labels: {app: web}, annotations: {helm.sh/hook: pre-install}}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
        - {name: web, image: "web:1", ports: [{containerPort: 80}], envFrom: [{configMapRef: {name: settings}}]}
      volumes: [{name: data, secret: {secretName: key}}]
---
apiVersion: v1
kind: List
items:
  - {apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80}]}}
  - {apiVersion: v1, kind: Secret, metadata: {name: password}, data: {a: YQ==}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: web}
spec:
  tls: [{hosts: [web.test]}]
  rules: [{host: web.test}]
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: report}
spec: {schedule: "@daily"}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: webroutes.example.test}
spec: {group: example.test, scope: Namespaced, names: {kind: WebRoute, plural: webroutes}}
---
apiVersion: example.test/v1
kind: WebRoute
metadata: {name: web, annotations: {helm.sh/hook: post-install}}
spec: {parentRefs: [{name: gateway, namespace: other}]}
`;

/** Its resource is `MANIFESTS`. */
export const KUSTOMIZATION = `
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [app.yaml]
namespace: shop
namePrefix: a-
commonAnnotations: {team: a}
labels: [{pairs: {tier: a}, includeSelectors: true, fields: [{path: spec/x, kind: WebRoute, create: true}]}]
generatorOptions: {labels: {a: b}}
configMapGenerator: [{name: settings, literals: [a=b], files: [app.yaml], options: {immutable: true}}]
secretGenerator: [{name: key, type: Opaque, literals: [a=b]}]
images: [{name: web, newTag: "2"}]
replicas: [{name: web, count: 3}]
sortOptions: {order: legacy}
patches:
  - target: {kind: Deployment, labelSelector: app=web}
    patch: |
      - op: replace
        path: /metadata/labels
        value: {app: web}
  - options: {allowNameChange: true, allowKindChange: true}
    patch: |
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: web}
      spec: {template: {spec: {containers: [{name: web, env: [{name: a, value: b}]}]}}}
replacements:
  - source: {kind: Service, fieldPath: metadata.name, options: {delimiter: "-", index: 1}}
    targets:
      - select: {kind: Deployment}
        reject: [{name: other}]
        fieldPaths: [metadata.annotations.team]
        options: {create: true}
`;

export const CHECK_CONFIG = `
apiVersion: flotilla.dev/v1alpha1
kind: Check
requests:
  - {host: web, port: 80, path: /cart, method: POST, headers: {a: b}, body: "{{id}}", status: 200}
  - {path: /chat, websocket: {send: hello}, login: {path: /login, body: x, token: a.b}}
  - {grpc: {method: shop.Cart/Get, message: {id: 1}, proto: shop.proto}, contains: x}
processed: {request: {path: "/jobs/{{id}}"}, consumers: [worker], timeout: 10s}
perSecond: 10
limits: {timeout: 2s, recovery: 30s, failedRequests: 1}
accept: [{cause: no-prestop, workload: web, reason: known}]
`;

export const PROTO = `
syntax = "proto3";
package shop;
service Cart { rpc Get(Query) returns (Item); }
message Query { repeated Item items = 1; map<string, string> labels = 2; }
message Item { int32 id = 1; }
`;

export const KUBECONFIG = `
apiVersion: v1
kind: Config
current-context: a
contexts: [{name: b, context: {cluster: a}}, {name: a, context: {cluster: a, user: a, namespace: shop}}]
users: [{name: a, user: {token: secret, tokenFile: token, client-key-data: YQ==, client-certificate-data: YQ==}}]
clusters:
  - name: a
    cluster:
      server: https://127.0.0.1:1
      certificate-authority-data: YQ==
      tls-server-name: localhost
      insecure-skip-tls-verify: false
      extensions: [{name: flotilla.dev/grpc, extension: {servers: ["127.0.0.1:1"]}}]
`;

export const ADMIN_KUBECONFIG = `
current-context: flotilla-a
contexts: [{name: flotilla-a, context: {cluster: flotilla-a, user: flotilla-a}}]
users: [{name: flotilla-a, user: {token: secret}}]
clusters: [{name: flotilla-a, cluster: {server: "https://127.0.0.1:1"}}]
`;

export const REGISTRIES = `
mirrors:
  docker.io: {endpoint: ["https://mirror.test"], rewrite: {"^library/(.*)": "mirror/$1"}}
configs:
  mirror.test:
    auth: {username: a, password: b, auth: YTpi, identity_token: c}
    tls: {insecure_skip_verify: true, ca_file: ca.pem}
`;

export const DOCKER_CONFIG = JSON.stringify({
  currentContext: "default",
  auths: { "https://index.docker.io/v1/": { auth: "YTpi", username: "a" } },
  credHelpers: {},
});

export const REPORT = JSON.stringify({
  experiment: "etcd-leader",
  date: "2025-01-01T00:00:00Z",
  verdict: "passed",
  distribution: "Flotilla",
  failoverShortcuts: ["a"],
  flags: ["b"],
  proxyMode: "nftables",
  caveat: "c",
  runs: [1, 2, null].map((value) => ({ metrics: { election: value, errorRate: value ?? 0 } })),
});

export const SNAPSHOT_DESCRIPTION = JSON.stringify({
  apiVersion: "flotilla.dev/v1alpha1",
  kind: "Snapshot",
  format: STATE_FORMAT,
  name: "a",
  createdMs: 1,
  cluster:
    '{"apiVersion":"flotilla.dev/v1alpha1","kind":"Cluster","nodes":[{"role":"control-plane"}]}',
  chaos: false,
  origin: { nodes: [{ name: "cp1", address: "172.30.0.11" }] },
  images: [
    {
      name: "a:1",
      entrypoint: [],
      cmd: ["a"],
      env: [],
      workdir: "",
      user: "",
      stopSignal: "",
      volumes: [],
    },
  ],
});

const metadata = { name: "a", namespace: "a", uid: "11111111-2222-3333-4444-555555555555" };

/** The objects of a snapshot, by their keys in etcd. */
export const SNAPSHOT_OBJECTS = {
  "/registry/pods/a/a": {
    metadata,
    spec: {
      containers: [{ name: "a", image: "a:1" }],
      volumes: [{ name: "a", hostPath: { path: "/state/nodes/cp1/a" } }],
    },
    status: { podIP: "10.244.0.2" },
  },
  "/registry/example.test/widgets/a/a": {
    metadata: { ...metadata, labels: { a: "b" }, finalizers: ["a/b"], ownerReferences: [] },
    spec: { containers: [{ name: "a" }], volumes: [{ hostPath: { path: "/a" } }] },
  },
};
