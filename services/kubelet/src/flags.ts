import { API_FAILOVER_FLAG, rateLimitFlags } from "@flotilla/client";
import { type FlagSpecs, featureGateProblem, TLS_POLICY_FLAGS } from "@flotilla/process";
import { settingsOfPairs, settingsProblem } from "@flotilla/tracing/settings.ts";
import { VERIFICATION_POLICIES } from "./images/pull-records.ts";

/** The flags of the kubelet. Those that exist upstream have the same names. */
export const KUBELET_FLAGS = {
  config: {
    type: "string",
    default: "",
    help: "file with a KubeletConfiguration (kubelet.config.k8s.io/v1beta1); flags take precedence over its fields",
  },
  ...API_FAILOVER_FLAG,
  ...rateLimitFlags({ perSecond: 50, burst: 100 }),
  "cluster-starting-file": {
    type: "string",
    default: "",
    help: "while this file exists, the cluster's own components start without upstream's backoff",
  },
  kubeconfig: {
    type: "string",
    default: "",
    help: "path to a kubeconfig; empty: no API server, static pods only",
  },
  "bootstrap-kubeconfig": {
    type: "string",
    default: "",
    help: "kubeconfig used to request a client certificate if --kubeconfig has no valid one",
  },
  "cert-dir": {
    type: "string",
    default: "/var/lib/kubelet/pki",
    help: "directory of our own certificates",
  },
  "rotate-certificates": {
    type: "bool",
    default: false,
    help: "renew the client certificate in --cert-dir before it expires; the kubelet then restarts",
  },
  "root-dir": {
    type: "string",
    default: "/var/lib/kubelet",
    help: "directory for pods' volumes and other state",
  },
  "pod-manifest-path": {
    type: "string",
    default: "",
    help: "directory of static pod manifests, or one manifest",
  },
  "confine-volumes-to": {
    type: "string",
    default: "",
    help: "refuse hostPath, local, NFS and CSI volumes of pods from the API, except PersistentVolumes that are subdirectories of this one",
  },
  "mount-subpaths": {
    type: "bool",
    default: true,
    help: "give the runtime a mount of each subPath, which containers can't change; it must see the kubelet's mounts",
  },
  faultfs: {
    type: "string",
    default: "",
    help: "path of the program through which volumes are mounted for disk faults; the runtime must see the kubelet's mounts",
  },
  "secrets-in-memory": {
    type: "bool",
    default: true,
    help: "keep secret, downwardAPI and projected volumes in a tmpfs; the runtime must see the kubelet's mounts",
  },
  "pod-logs-dir": { type: "string", default: "/var/log/pods", help: "directory of container logs" },
  "container-runtime-endpoint": {
    type: "string",
    default: "unix:///run/containerd/containerd.sock",
    help: "address of the CRI runtime",
  },
  "runtime-handler-endpoints": {
    type: "map",
    default: {},
    help: "addresses of additional CRI runtimes, by the runtime handler whose pods they run, e.g. process=unix:///run/cri.sock",
  },
  "cgroup-root": {
    type: "string",
    default: "",
    help: "cgroup below which all pods are in the cgroup kubepods; empty: wherever the runtime puts them, without a common limit",
  },
  "enforce-node-allocatable": {
    type: "list",
    default: ["pods"],
    help: "pods: limit the memory of all pods together to what isn't reserved, and evict them before that; or none",
  },
  "node-cgroup": {
    type: "string",
    default: "",
    help: "cgroup that contains this whole node; its limits and usage count instead of the host's. Empty: the node is the host",
  },
  "default-runtime-handler": {
    type: "string",
    default: "",
    help: "runtime handler of pods that name no RuntimeClass",
  },
  "static-pod-runtime-handler": {
    type: "string",
    default: "",
    help: "runtime handler of static pods, which start before a RuntimeClass can be looked up; empty: as other pods",
  },
  "hostname-override": {
    type: "string",
    default: "",
    help: "name of the node instead of the host's",
  },
  "node-ip": {
    type: "list",
    default: [],
    help: "address of the node, or one of each IP family; empty: the first that is not loopback",
  },
  "node-ip-in-pod-network": {
    type: "bool",
    default: false,
    help: "advertise the first address of the node's pod CIDR, reachable over the pod network; for hosts behind NAT",
  },
  "node-labels": { type: "map", default: {}, help: "labels the node registers with" },
  "register-with-taints": {
    type: "list",
    default: [],
    help: "taints the node registers with, key=value:Effect",
  },
  "feature-gates": {
    type: "map",
    default: {},
    help: "Name=true pairs of feature gates; all are enabled, and only WatchListClient can be disabled",
    problem: (gates) => featureGateProblem(gates, ["WatchListClient"]),
  },
  "register-node": { type: "bool", default: true, help: "register the node with the API server" },
  "cloud-provider": {
    type: "string",
    default: "",
    oneOf: ["", "external"],
    help: "external: the node is tainted until a cloud-controller-manager has initialized it",
  },
  tracing: {
    type: "map",
    default: {},
    help: "turn on OpenTelemetry tracing: endpoint=HOST:PORT,samplingRatePerMillion=N, as in the configuration file's field",
    problem: (pairs) => settingsProblem({ ...settingsOfPairs(pairs) }),
  },
  "provider-id": { type: "string", default: "", help: "the node's ID at its cloud provider" },
  "cluster-dns": { type: "list", default: [], help: "DNS servers of pods" },
  "cluster-domain": { type: "string", default: "cluster.local", help: "domain of the cluster" },
  "resolv-conf": {
    type: "string",
    default: "/etc/resolv.conf",
    help: "resolver configuration that pods build upon",
  },
  "hosts-file": {
    type: "string",
    default: "/etc/hosts",
    help: "hosts file of pods that use the host's network",
  },
  "cni-conf-dir": {
    type: "string",
    default: "/etc/cni/net.d",
    help: "where the pod network's CNI configuration is written; empty: a network addon writes it",
  },
  "pod-routes": {
    type: "bool",
    default: true,
    help: "maintain the routes to the pods of other nodes; false: something else connects the pods, such as an overlay network",
  },
  "pod-cidr": { type: "list", default: [], help: "pod CIDRs in standalone mode" },
  "max-pods": { type: "int", default: 110, help: "number of pods that may run here" },
  "node-capacity": {
    type: "map",
    default: {},
    help: "resources to offer instead of the host's, e.g. cpu=2,memory=4Gi",
  },
  "system-reserved": {
    type: "map",
    default: {},
    help: "resources reserved for system daemons, e.g. cpu=200m,memory=150Mi",
  },
  "kube-reserved": {
    type: "map",
    default: {},
    help: "resources reserved for Kubernetes components",
  },
  "allowed-unsafe-sysctls": {
    type: "list",
    default: [],
    help: "sysctls that pods may set beyond the safe ones, e.g. net.core.somaxconn,kernel.msg*",
  },
  "pod-max-pids": {
    type: "int",
    default: -1,
    help: "the maximum number of processes and threads in a pod; -1: no limit",
  },
  "seccomp-default": {
    type: "bool",
    default: false,
    help: "use the seccomp profile RuntimeDefault for containers that name none",
  },
  "serialize-image-pulls": { type: "bool", default: true, help: "pull one image at a time" },
  "image-gc-high-threshold": {
    type: "int",
    default: 85,
    help: "the percent of disk usage after which unused images are removed; 100: never",
  },
  "image-gc-low-threshold": {
    type: "int",
    default: 80,
    help: "the percent of disk usage to which unused images are removed",
  },
  "minimum-image-ttl-duration": {
    type: "duration",
    default: 120_000,
    help: "minimum age of an unused image before it is removed",
  },
  "maximum-image-ttl-duration": {
    type: "duration",
    default: 0,
    help: "images that were unused for longer are removed regardless of disk usage; 0: never (upstream's imageMaximumGCAge)",
  },
  "container-log-max-size": {
    type: "string",
    default: "10Mi",
    help: "size of a container's log file before it is rotated",
  },
  "container-log-max-files": {
    type: "int",
    default: 5,
    help: "number of log files for each container, at least 2",
  },
  "container-log-monitor-interval": {
    type: "duration",
    default: 10_000,
    help: "how often the sizes of logs are checked (upstream's containerLogMonitorInterval)",
  },
  "shutdown-grace-period": {
    type: "duration",
    default: 0,
    help: "total grace period for pods on node shutdown, which is signaled by SIGPWR (upstream's shutdownGracePeriod)",
  },
  "shutdown-grace-period-critical-pods": {
    type: "duration",
    default: 0,
    help: "the last part of it, for critical pods (upstream's shutdownGracePeriodCriticalPods)",
  },
  "shutdown-grace-period-by-pod-priority": {
    type: "map",
    default: {},
    help: "seconds by lowest priority instead, e.g. 0=20,100000=10 (upstream's shutdownGracePeriodByPodPriority)",
  },
  "eviction-hard": {
    type: "list",
    default: [
      "memory.available<100Mi",
      "nodefs.available<10%",
      "nodefs.inodesFree<5%",
      "imagefs.available<15%",
      "imagefs.inodesFree<5%",
    ],
    help: "evict pods immediately while less than this is available; 0% turns a signal off",
  },
  "eviction-soft": {
    type: "list",
    default: [],
    help: "evict pods once less than this has been left for the signal's grace period",
  },
  "eviction-soft-grace-period": {
    type: "map",
    default: {},
    help: "how long each soft threshold may be crossed, e.g. memory.available=1m30s",
  },
  "eviction-max-pod-grace-period": {
    type: "int",
    default: 0,
    help: "maximum grace period in seconds for pods evicted by a soft threshold",
  },
  "eviction-minimum-reclaim": {
    type: "map",
    default: {},
    help: "what must be free beyond a threshold before evictions stop",
  },
  "eviction-pressure-transition-period": {
    type: "duration",
    default: 300_000,
    help: "how long a pressure condition persists after its cause has cleared",
  },
  "node-status-update-frequency": {
    type: "duration",
    default: 10_000,
    help: "how often the node's status is computed",
  },
  "node-lease-duration-seconds": {
    type: "int",
    default: 40,
    help: "duration of the node's lease, renewed each quarter of it",
  },
  "runtime-request-timeout": {
    type: "duration",
    default: 120_000,
    help: "how long to wait for the runtime; pulling images and stopping containers may take longer",
  },
  "parallel-starts": {
    type: "int",
    default: 0,
    help: "number of containers that may start concurrently on this host; 0: based on its CPUs",
  },
  "parallel-starts-dir": {
    type: "string",
    default: "",
    help: "directory that all kubelets on this host share to count the starting containers; empty: only this kubelet's are counted",
  },
  "sync-frequency": {
    type: "duration",
    default: 60_000,
    help: "longest time between two syncs of a pod",
  },
  "enable-system-log-query": {
    type: "bool",
    default: false,
    help: "let /logs/?query=kubelet return the logs of the node's services (upstream's enableSystemLogQuery)",
  },
  "max-container-restart-period": {
    type: "duration",
    default: 300_000,
    help: "maximum backoff before a failing container is restarted (upstream's crashLoopBackOff.maxContainerRestartPeriod)",
  },
  "image-pull-credentials-verification-policy": {
    type: "string",
    default: "NeverVerifyPreloadedImages",
    help: `which images on this node a pod may use without proving that it could pull them: ${VERIFICATION_POLICIES.join(", ")}`,
  },
  "preloaded-images-verification-allowlist": {
    type: "list",
    default: [],
    help: "names of images, or registry.example/team/*, that every pod may use with the policy NeverVerifyAllowlistedImages",
  },
  "file-check-frequency": {
    type: "duration",
    default: 20_000,
    help: "longest time between two checks of the manifests",
  },
  address: { type: "string", default: "0.0.0.0", help: "address of the node server" },
  port: { type: "int", default: 10250, help: "port of the node server; -1: none" },
  "healthz-bind-address": { type: "string", default: "127.0.0.1", help: "address of /healthz" },
  "healthz-port": { type: "int", default: 10248, help: "port of /healthz; 0: none" },
  "tls-cert-file": {
    type: "string",
    default: "",
    help: "serving certificate; empty: a self-signed one in --cert-dir",
  },
  "tls-private-key-file": { type: "string", default: "", help: "key of --tls-cert-file" },
  ...TLS_POLICY_FLAGS,
  "rotate-server-certificates": {
    type: "bool",
    default: false,
    help: "request and renew the serving certificate with a CSR, which someone has to approve, instead of using --tls-cert-file",
  },
  "anonymous-auth": {
    type: "bool",
    default: false,
    help: "accept requests without a certificate or token, as system:anonymous",
  },
  "authentication-token-webhook": {
    type: "bool",
    default: true,
    help: "authenticate bearer tokens with the TokenReview API",
  },
  "authentication-token-webhook-cache-ttl": {
    type: "duration",
    default: 120_000,
    help: "how long TokenReview responses are cached",
  },
  "authorization-mode": {
    type: "string",
    default: "Webhook",
    help: "AlwaysAllow, or Webhook: authorize requests with the SubjectAccessReview API",
  },
  "authorization-webhook-cache-authorized-ttl": {
    type: "duration",
    default: 300_000,
    help: "how long authorized responses are cached",
  },
  "authorization-webhook-cache-unauthorized-ttl": {
    type: "duration",
    default: 30_000,
    help: "how long unauthorized responses are cached",
  },
  "client-ca-file": {
    type: "string",
    default: "",
    help: "CA bundle for verifying client certificates",
  },
} as const satisfies FlagSpecs;
