import { dirname, join } from "node:path";
import { type DistributionSpec, getDistribution } from "./distribution.ts";

/** Where Flotilla itself is installed. */
export interface Install {
  /** The node binary that runs components. */
  node: string;
  /** The directory with the bundles, `<component>.mjs`. */
  dist: string;
  /** The PATH for binaries that components run: ip, nsenter, CNI plugins. */
  path: string;
}

/**
 * Returns the directories with Node.js and the bundles. Components with a restricted file system
 * need at least these.
 */
export const getInstallDirs = (install: Install): string[] => [
  ...new Set([dirname(install.node), install.dist]),
];

export const VERSION_TAG = "v0.1.0";
/** The image in which the clients of chaos experiments run, unless they have their own. */
export const WORKLOAD_IMAGE = `flotilla/workload:${VERSION_TAG}`;

/**
 * Old-generation heap limits in MiB: small enough for many processes to fit, with headroom above
 * observed usage.
 *
 * The API server's limit is higher, because V8 then lets its heap grow further between garbage
 * collections. Under load, that saves about a fifth of its CPU time (see
 * docs/results/performance.md).
 */
const HEAP_MB: Record<string, number> = {
  cloud: 128,
  "cloud-controller-manager": 192,
  "cloud-disk": 64,
  "cluster-autoscaler": 128,
  etcd: 512,
  "kube-apiserver": 2048,
  "kube-controller-manager": 384,
  "kube-scheduler": 256,
  kubelet: 256,
  "container-runtime": 192,
  "kube-proxy": 192,
  dns: 128,
  "fault-agent": 64,
  federation: 256,
  "hollow-nodes": 3072,
  ingress: 256,
  "node-agent": 64,
  overlay: 128,
  relay: 128,
  watchdog: 32,
};

/**
 * The size of V8's young generation. With the small default, an API server that handles thousands
 * of requests a second would spend an eighth of its time on garbage collection.
 */
const SEMI_SPACE_MB: Record<string, number> = { "hollow-nodes": 64, "kube-apiserver": 16 };
const SEMI_SPACE_MB_DEFAULT = 4;

/**
 * The components whose memory grows with the cluster. Their heap limits are in the environment,
 * where a pod can override them. kube-proxy is one of them because it watches all pods while there
 * is a NetworkPolicy.
 */
const GROWING = new Set([
  "etcd",
  "kube-apiserver",
  "kube-controller-manager",
  "kube-scheduler",
  "kube-proxy",
]);
/**
 * The heap sizes of the `GROWING` components. With more than `nodes` nodes, their old generation is
 * multiplied by `factor`. More requests are in flight too, and they must not outlive the young
 * generation. A change restarts the components, so there are few steps.
 */
const HEAP_STEPS = [
  { nodes: 2000, factor: 8, youngMb: 64 },
  { nodes: 500, factor: 4, youngMb: 16 },
  { nodes: 100, factor: 2, youngMb: 16 },
];
const MAX_HEAP_MB = 4096;

function heapFlags(
  component: string,
  { factor = 1, youngMb = SEMI_SPACE_MB[component] ?? SEMI_SPACE_MB_DEFAULT } = {},
): string[] {
  const oldMb = Math.min(
    (HEAP_MB[component] ?? HEAP_MB[getBundlePath(component)] ?? 256) * factor,
    MAX_HEAP_MB,
  );
  return [`--max-semi-space-size=${youngMb}`, `--max-old-space-size=${oldMb}`];
}

/**
 * Returns the variables that raise a component's heap limits in a cluster with this many nodes, or
 * undefined if its defaults suffice.
 */
export function largeClusterEnv(
  component: string,
  nodes: number,
): { NODE_OPTIONS: string } | undefined {
  const step = HEAP_STEPS.find((each) => nodes > each.nodes);
  return step && GROWING.has(component)
    ? { NODE_OPTIONS: heapFlags(component, step).join(" ") }
    : undefined;
}

/**
 * Components that rarely or never connect to a server with a certificate from a public CA. They
 * load the system's CA bundle on demand. The others load Node's bundled CAs at startup, which costs
 * 20 ms of CPU and 2 MB each.
 */
const USES_SYSTEM_CAS = new Set([
  "cloud",
  "cloud-controller-manager",
  "cloud-disk",
  "cluster-autoscaler",
  "container-runtime",
  "etcd",
  "hollow-nodes",
  "kube-controller-manager",
  "kube-proxy",
  "kube-scheduler",
  "kubelet",
  "node-agent",
  "overlay",
  "relay",
  "watchdog",
]);

/** Bundle names that differ from the component's name. */
const BUNDLE: Record<string, string> = {
  "kube-apiserver": "apiserver",
  "kube-scheduler": "scheduler",
  "kube-controller-manager": "controller-manager",
  "addon-controllers": "controller-manager",
  "kube-dns": "dns",
  "pod-network": "overlay",
};

export const getBundlePath = (component: string): string => BUNDLE[component] ?? component;

/**
 * Returns `node … <dist>/<component>.mjs`, with a small heap, since dozens of these share one host.
 * Most other V8 flags would make V8 reject the code caches of the bundle and of Node.js itself.
 */
export function nodeCommand(install: Install, component: string): string[] {
  const bundle = getBundlePath(component);
  return [
    install.node,
    ...(GROWING.has(component) ? [] : heapFlags(component)),
    ...(USES_SYSTEM_CAS.has(component) ? ["--use-openssl-ca"] : []),
    join(install.dist, `${bundle}.mjs`),
  ];
}

/**
 * glibc malloc settings. With one arena per thread, the components would need 60 MB more in total.
 *
 * etcd keeps its values in large chunks. By default glibc raises its mmap threshold once the first
 * chunk is freed, and later ones go on the heap, where small allocations pin them: 40 of 200 MB
 * under load.
 */
const MALLOC = { MALLOC_ARENA_MAX: "2" };
const ETCD_MALLOC = {
  ...MALLOC,
  MALLOC_MMAP_THRESHOLD_: "131072",
  MALLOC_TRIM_THRESHOLD_: "262144",
};

export function componentEnv(
  install: Install,
  component = "",
  { grpcTransport }: { grpcTransport?: string } = {},
): Record<string, string> {
  return {
    ...(component === "etcd" ? ETCD_MALLOC : MALLOC),
    ...(GROWING.has(component) && { NODE_OPTIONS: heapFlags(component).join(" ") }),
    PATH: install.path,
    UV_THREADPOOL_SIZE: "2",
    ...(grpcTransport && { FLOTILLA_GRPC_TRANSPORT: grpcTransport }),
  };
}

/** Returns the start of a component's command line: the distribution's binary, or our bundle. */
export function componentCommand(
  component: string,
  install: Install,
  spec: DistributionSpec,
): string[] {
  const { findBinary, findNodeProgram } = getDistribution(spec);
  const path = component === "kubelet" ? findNodeProgram(component) : findBinary(component)?.path;
  return path ? [path] : nodeCommand(install, component);
}
