/** The components whose flags users may set. The relay has both load balancers. */
export type ComponentName =
  | "etcd"
  | "kube-apiserver"
  | "kube-controller-manager"
  | "kube-scheduler"
  | "kubelet"
  | "kube-proxy"
  | "relay";

export type FlagValues = Record<string, string>;
export type ComponentFlags = Partial<Record<ComponentName, FlagValues>>;

interface Component {
  /**
   * The option of `flotilla up` that sets flags of this component, written `--<option> name=value`.
   */
  option: string;
  /** The field below `flags` in a cluster file that sets flags of this component. */
  field: string;
  /**
   * Flags that the cluster manages and users can't set, each with the reason for the error message.
   */
  owned: Record<string, string>;
}

const ADDRESS = "the cluster assigns each node's address and ports";
const DIRECTORY = "the cluster keeps each node's files in its own directory";
const SUBNET = "set networking.serviceSubnet or networking.podSubnet in a cluster file instead";
const ACCESS = "the cluster generates its own certificates";

const owned = (why: string, ...names: string[]): Record<string, string> =>
  Object.fromEntries(names.map((name) => [name, why]));

export const COMPONENTS: Record<ComponentName, Component> = {
  etcd: {
    option: "etcd-flag",
    field: "etcd",
    owned: {
      ...owned(
        ADDRESS,
        "name",
        "listen-client-urls",
        "advertise-client-urls",
        "listen-peer-urls",
        "initial-advertise-peer-urls",
      ),
      ...owned(
        ADDRESS,
        "initial-cluster",
        "initial-cluster-state",
        "initial-cluster-token",
        "listen-metrics-urls",
      ),
      ...owned(DIRECTORY, "data-dir"),
    },
  },
  "kube-apiserver": {
    option: "apiserver-flag",
    field: "apiServer",
    owned: {
      ...owned(
        ADDRESS,
        "advertise-address",
        "bind-address",
        "secure-port",
        "grpc-port",
        "etcd-servers",
      ),
      ...owned(SUBNET, "service-cluster-ip-range"),
      ...owned(ACCESS, "etcd-cafile", "etcd-certfile", "etcd-keyfile"),
    },
  },
  "kube-controller-manager": {
    option: "controller-manager-flag",
    field: "controllerManager",
    owned: {
      ...owned(SUBNET, "cluster-cidr", "service-cluster-ip-range"),
      ...owned(ACCESS, "kubeconfig"),
    },
  },
  "kube-scheduler": {
    option: "scheduler-flag",
    field: "scheduler",
    owned: owned(ACCESS, "kubeconfig"),
  },
  kubelet: {
    option: "kubelet-flag",
    field: "kubelet",
    owned: {
      ...owned(ADDRESS, "hostname-override", "node-ip", "port", "container-runtime-endpoint"),
      ...owned(
        DIRECTORY,
        "root-dir",
        "pod-manifest-path",
        "pod-logs-dir",
        "confine-volumes-to",
        "cni-conf-dir",
      ),
      ...owned(ACCESS, "kubeconfig"),
    },
  },
  "kube-proxy": {
    option: "kube-proxy-flag",
    field: "kubeProxy",
    owned: {
      ...owned(SUBNET, "cluster-cidr", "service-cluster-ip-range"),
      ...owned(ACCESS, "kubeconfig"),
      ...owned(ADDRESS, "hostname-override"),
    },
  },
  relay: {
    option: "load-balancer-flag",
    field: "loadBalancer",
    owned: {
      ...owned(ADDRESS, "backends", "listen", "listen-fd"),
      ...owned(ADDRESS, "grpc-listen", "dns-listen", "registry-listen"),
      ...owned(DIRECTORY, "api-socket", "dns-socket", "forward-socket"),
      ...owned(DIRECTORY, "registry-socket", "services-socket"),
    },
  },
};

export const COMPONENT_NAMES = Object.keys(COMPONENTS) as ComponentName[];

/** Converts the values of flags to strings. In YAML, they may be numbers or booleans. */
export const formatFlagValues = (values: Record<string, unknown>): FlagValues =>
  Object.fromEntries(Object.entries(values).map(([name, value]) => [name, String(value)]));

/**
 * List-valued flags, for which the user's list is appended to the cluster's. Other flags are
 * overridden.
 */
const APPENDED = new Set(["node-labels", "enable-admission-plugins"]);

/**
 * Adds the user's flags to `args`, overriding flags with the same name. Each argument has the form
 * --name=value.
 */
export function withFlags(
  args: readonly string[],
  ...overrides: (FlagValues | undefined)[]
): string[] {
  const flags = new Map(
    args.map((arg) => [arg.slice(2, arg.indexOf("=")), arg.slice(arg.indexOf("=") + 1)]),
  );
  for (const [name, value] of overrides.flatMap((values) => Object.entries(values ?? {}))) {
    const before = flags.get(name);
    flags.set(name, APPENDED.has(name) && before ? `${before},${value}` : value);
  }
  return [...flags].map(([name, value]) => `--${name}=${value}`);
}

/**
 * Runs a component only to validate its flags. Resolves to its error message, or to undefined if
 * they are valid.
 */
export type FlagCheck = (
  component: ComponentName,
  flags: FlagValues,
) => Promise<string | undefined>;

/** Resolves to the reason why a component can't have these flags, or to undefined if it can. */
export async function flagProblem(
  component: ComponentName,
  flags: FlagValues,
  check: FlagCheck,
): Promise<string | undefined> {
  const reserved = Object.keys(flags).find((name) => COMPONENTS[component].owned[name]);
  if (reserved) return `--${reserved} can't be changed: ${COMPONENTS[component].owned[reserved]}`;
  return Object.keys(flags).length === 0 ? undefined : check(component, flags);
}
