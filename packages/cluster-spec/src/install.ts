import { dirname, join } from "node:path";

/** Where Flotilla itself is installed. */
export interface Install {
  /** The node binary that runs components. */
  node: string;
  /** The folder of the bundles, `<component>.mjs`. */
  dist: string;
  /** For the programs components call: ip, nsenter, CNI plug-ins. */
  path: string;
}

/** The folders with Node and the programs. Components that only see a part of the file system need at least these. */
export const foldersOf = (install: Install): string[] => [...new Set([dirname(install.node), install.dist])];

export const VERSION_TAG = "v0.1.0";

/**
 * Old-generation heap limits, in MiB: small enough that many processes fit, with room above what was seen in use.
 *
 * The API server's limit is higher, because V8 then lets its heap grow further between two collections of garbage. Under load, that
 * saves about a fifth of its processor time (see docs/results/api-performance.md).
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
  ingress: 256,
  overlay: 128,
  relay: 128,
  watchdog: 32,
};

/**
 * The size of V8's young generation. With the small default, an API server that handles thousands of requests a second would spend
 * an eighth of its time on garbage collection.
 */
const SEMI_SPACE_MB: Record<string, number> = { "kube-apiserver": 16 };
const SEMI_SPACE_MB_DEFAULT = 4;

/**
 * Components that rarely or never connect to a server with a certificate of a public authority. Others load Node's list of these
 * authorities when they start, which takes 20 ms of processor time and 2 MB each. These use OpenSSL's list, the machine's, when
 * they need one.
 */
const TRUSTS_MACHINE = new Set([
  "cloud",
  "cloud-controller-manager",
  "cloud-disk",
  "cluster-autoscaler",
  "container-runtime",
  "etcd",
  "kube-controller-manager",
  "kube-proxy",
  "kube-scheduler",
  "kubelet",
  "overlay",
  "relay",
  "watchdog",
]);

/** The files of components whose bundles have other names. */
const BUNDLE: Record<string, string> = {
  "kube-apiserver": "apiserver",
  "kube-scheduler": "scheduler",
  "kube-controller-manager": "controller-manager",
  "kube-dns": "dns",
  "pod-network": "overlay",
};

export const bundleOf = (component: string): string => BUNDLE[component] ?? component;

/** `node … <dist>/<component>.mjs`: few helper threads and small young generations, since dozens of these share one machine. */
export function nodeCommand(install: Install, component: string): string[] {
  const bundle = bundleOf(component);
  return [
    install.node,
    // From the beginning it has room for what a component creates at its start. With less, that would be copied three times.
    "--min-semi-space-size=1",
    `--max-semi-space-size=${SEMI_SPACE_MB[component] ?? SEMI_SPACE_MB_DEFAULT}`,
    `--max-old-space-size=${HEAP_MB[component] ?? HEAP_MB[bundle] ?? 256}`,
    "--v8-pool-size=1",
    ...(TRUSTS_MACHINE.has(component) ? ["--use-openssl-ca"] : []),
    join(install.dist, `${bundle}.mjs`),
  ];
}

/**
 * Settings of glibc's malloc. With a heap for each thread, all components together would need 60 MB more.
 *
 * The store keeps its values in large pieces. By default glibc moves such pieces into its heap once the first was given
 * back, where the small ones among them hold them: 40 MB of 200 under load.
 */
const MALLOC = { MALLOC_ARENA_MAX: "2" };
const STORE_MALLOC = { ...MALLOC, MALLOC_MMAP_THRESHOLD_: "131072", MALLOC_TRIM_THRESHOLD_: "262144" };

export function componentEnv(install: Install, component = "", { grpcTransport }: { grpcTransport?: string } = {}): Record<string, string> {
  return {
    ...(component === "etcd" ? STORE_MALLOC : MALLOC),
    PATH: install.path,
    NODE_COMPILE_CACHE: join(install.dist, ".compile-cache"),
    UV_THREADPOOL_SIZE: "2",
    ...(grpcTransport && { FLOTILLA_GRPC_TRANSPORT: grpcTransport }),
  };
}

/** Start of the command line of a component: our own program, or upstream's etcd if the cluster has that. */
export const programOf = (component: string, install: Install, { etcd }: { etcd?: { program: string } }): string[] =>
  component === "etcd" && etcd ? [etcd.program] : nodeCommand(install, component);
