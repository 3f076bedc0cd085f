// Pods that print their privileges and limits, or that the kubelet rejects.
import { container, each, FOREVER, init, type Pods, pod, printing } from "./build.ts";

const PRINT_PRIVILEGES = "id; grep -e ^Cap[EB] -e ^NoNewPrivs -e ^Seccomp: /proc/self/status";

/** The security contexts of a pod and of its container. */
const CONTEXTS: Record<string, [pod: object, container: object]> = {
  usual: [{}, {}],
  user: [{ runAsUser: 1000 }, {}],
  "user-of-the-container": [{ runAsUser: 1000, runAsGroup: 1001 }, { runAsUser: 2000 }],
  "group-only": [{ runAsGroup: 1001 }, {}],
  groups: [{ supplementalGroups: [5, 4], fsGroup: 3 }, {}],
  "strict-groups": [{ supplementalGroups: [5], supplementalGroupsPolicy: "Strict" }, {}],
  "root-forbidden": [{ runAsNonRoot: true }, { runAsUser: 0 }],
  "root-allowed-again": [{ runAsNonRoot: true }, { runAsNonRoot: false }],
  "no-escalation": [{}, { allowPrivilegeEscalation: false }],
  "one-more": [{}, { capabilities: { add: ["NET_ADMIN"] } }],
  "only-one": [{}, { capabilities: { drop: ["ALL"], add: ["NET_BIND_SERVICE"] } }],
  seccomp: [{ seccompProfile: { type: "RuntimeDefault" } }, {}],
  "seccomp-lifted": [
    { seccompProfile: { type: "RuntimeDefault" } },
    { seccompProfile: { type: "Unconfined" } },
  ],
  "app-armor": [{}, { appArmorProfile: { type: "Localhost", localhostProfile: "nothing" } }],
};

const LIMITS = `cd /sys/fs/cgroup; cat /proc/self/oom_score_adj
for f in cpu.max cpu.weight memory.max cpu/cpu.shares cpu/cpu.cfs_quota_us memory/memory.limit_in_bytes; do test -f $f && cat $f; done; true`;
const small = { cpu: "200m", memory: "40Mi" };
const large = { cpu: "500m", memory: "80Mi" };

/** The resources of a pod as a whole, and of its container. */
const RESOURCES: Record<string, [pod: object | undefined, container: object]> = {
  none: [undefined, {}],
  requests: [undefined, { requests: small }],
  tiny: [undefined, { requests: { cpu: "1m" } }],
  both: [undefined, { requests: small, limits: large }],
  "of-the-pod": [{ requests: { cpu: "10m", memory: "40Mi" }, limits: large }, {}],
  "of-the-pod-and-its-container": [
    { requests: small, limits: large },
    { limits: { memory: "30Mi" } },
  ],
};

const sysctl = (name: string, value: string) => ({
  securityContext: { sysctls: [{ name, value }] },
});
const requesting = (requests: object) => ({ resources: { requests, limits: requests } });
const required = (matchExpressions: object[]) => ({
  affinity: {
    nodeAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchExpressions }] },
    },
  },
});

export const SECURITY: Pods = {
  ...each("rights", CONTEXTS, ([ofPod, securityContext]) =>
    printing(PRINT_PRIVILEGES, { securityContext: ofPod }, { securityContext }),
  ),
  "read-only-root": printing("touch /x", {}, { securityContext: { readOnlyRootFilesystem: true } }),
  "hidden-parts-of-proc": printing(
    "grep -e ' /proc/' -e ' /sys/[a-e]' -e ' /sys/firm' /proc/mounts | busybox cut -d ' ' -f 2 | busybox sort",
  ),
  "shared-processes": printing("cat /proc/1/comm", { shareProcessNamespace: true }),
  "safe-setting": printing(
    "cat /proc/sys/kernel/shm_rmid_forced",
    sysctl("kernel.shm_rmid_forced", "1"),
  ),
  "safe-setting-with-slashes": printing(
    "cat /proc/sys/net/ipv4/tcp_keepalive_time",
    sysctl("net/ipv4/tcp_keepalive_time", "99"),
  ),
  "unknown-setting": pod(FOREVER, sysctl("vm.swappiness", "1")),

  ...each("limits", RESOURCES, ([ofPod, resources]) =>
    printing(LIMITS, { resources: ofPod }, { resources }),
  ),
  "too-much-memory-wanted": pod(FOREVER, {}, requesting({ memory: "1000Ti" })),
  "no-such-device": pod(FOREVER, {}, requesting({ "example.com/nothing": "1" })),
  "init-too-large": pod(FOREVER, { initContainers: [init("exit 0", requesting({ cpu: "1000" }))] }),
  "wrong-system": pod(FOREVER, { os: { name: "windows" } }),
  "wrong-system-label": pod(FOREVER, { nodeSelector: { "kubernetes.io/os": "windows" } }),
  "wrong-affinity": pod(FOREVER, required([{ key: "disk", operator: "Exists" }])),
  "right-affinity": pod(FOREVER, required([{ key: "disk", operator: "DoesNotExist" }])),
  "one-of-two-images-missing": {
    containers: [
      container(FOREVER),
      container(FOREVER, { name: "other", image: "x:1", imagePullPolicy: "Never" }),
    ],
  },
};
