import { isObject } from "@flotilla/api";
import { KUBERNETES_YAML } from "@flotilla/api/yaml.ts";
import { errorMessage } from "@flotilla/base";
import { FlagError } from "@flotilla/process";
import { parse } from "yaml";

const API_VERSION = "kubeproxy.config.k8s.io/v1alpha1";

/** The flag that has the same meaning as a field of KubeProxyConfiguration, by the field's path. */
const FLAG_OF: Readonly<Record<string, string>> = {
  bindAddress: "bind-address",
  "clientConnection.kubeconfig": "kubeconfig",
  clusterCIDR: "cluster-cidr",
  "conntrack.tcpCloseWaitTimeout": "conntrack-tcp-timeout-close-wait",
  "conntrack.tcpEstablishedTimeout": "conntrack-tcp-timeout-established",
  featureGates: "feature-gates",
  healthzBindAddress: "healthz-bind-address",
  "logging.verbosity": "v",
  metricsBindAddress: "metrics-bind-address",
  mode: "proxy-mode",
  "nftables.minSyncPeriod": "min-sync-period",
  "nftables.syncPeriod": "sync-period",
  nodePortAddresses: "nodeport-addresses",
};

/** The default ports for addresses that have none. */
const DEFAULT_PORTS: Readonly<Record<string, number>> = {
  healthzBindAddress: 10256,
  metricsBindAddress: 10249,
};

/**
 * Appends the flags for the file that --config names. As upstream, it takes precedence over the
 * command line. Unlike there, flags still apply to the fields that it leaves empty.
 * @throws FlagError that lists the fields that aren't supported
 */
export function withConfigFile(
  argv: readonly string[],
  readFile: (path: string) => string,
): string[] {
  const at = argv.findLastIndex((arg) => arg === "--config" || arg.startsWith("--config="));
  const flag = argv[at];
  if (flag === undefined) return [...argv];

  const path = flag.includes("=") ? flag.slice("--config=".length) : (argv[at + 1] ?? "");
  try {
    const fromFile = toFlags(parse(readFile(path), KUBERNETES_YAML));
    const overridden = (arg: string) => fromFile.has(/^--([^=]+)=/.exec(arg)?.[1] ?? "");
    return [
      ...argv.filter((arg) => !overridden(arg)),
      ...[...fromFile].map(([name, value]) => `--${name}=${value}`),
    ];
  } catch (error) {
    throw new FlagError(`failed to load the configuration ${path}: ${errorMessage(error)}`, {
      cause: error,
    });
  }
}

function toFlags(document: unknown): Map<string, string> {
  const { apiVersion, kind, featureGates, ...fields } = isObject(document) ? document : {};
  if (apiVersion !== API_VERSION || kind !== "KubeProxyConfiguration") {
    throw new Error(`it must be a KubeProxyConfiguration of ${API_VERSION}`);
  }

  const gates = Object.entries(featureGates ?? {}).map((pair) => pair.join("="));
  const set = listFields({ ...fields, featureGates: gates }).filter(
    ([field, value]) => !isDefault(field, value),
  );
  const unsupported = set.filter(([field]) => !FLAG_OF[field]).map(([field]) => field);
  if (unsupported.length > 0) throw new Error(`not supported: ${unsupported.join(", ")}`);

  return new Map(
    set.map(([field, value]) => {
      const port = /^[\d.]+$/.test(String(value)) && DEFAULT_PORTS[field];
      return [FLAG_OF[field]!, port ? `${value}:${port}` : String(value)];
    }),
  );
}

const listFields = (object: object, prefix = ""): [field: string, value: unknown][] =>
  Object.entries(object).flatMap(([name, value]): [string, unknown][] =>
    isObject(value) ? listFields(value, `${prefix}${name}.`) : [[prefix + name, value]],
  );

/** The fields in which upstream tells false and 0 from null, with their defaults. */
const NULLABLE: Readonly<Record<string, unknown>> = {
  "conntrack.tcpCloseWaitTimeout": null,
  "conntrack.tcpEstablishedTimeout": null,
  "iptables.localhostNodePorts": true,
  "iptables.masqueradeBit": 14,
  "nftables.masqueradeBit": 14,
  oomScoreAdj: -999,
};

/**
 * Returns whether a field has its default value. kubeadm writes all fields, with null, false, 0 or
 * "" for the defaults.
 */
function isDefault(field: string, value: unknown): boolean {
  if (Object.hasOwn(NULLABLE, field)) return value === null || value === NULLABLE[field];
  return !value || ["0", "0s", ""].includes(String(value));
}
