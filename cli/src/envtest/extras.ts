/**
 * Plans the components that environment variables add to envtest's control plane. `main.ts` starts
 * them.
 */
import { join } from "node:path";
import { parseArgs } from "node:util";
import { joinHostPort, type Random, uuid } from "@flotilla/base";
import { UsageError } from "@flotilla/cluster-client/errors.ts";

export const CONTROLLERS_VARIABLE = "FLOTILLA_ENVTEST_CONTROLLERS";
export const NODES_VARIABLE = "FLOTILLA_ENVTEST_NODES";

export interface Extras {
  /** The value of kube-controller-manager's --controllers. */
  controllers: string;
  nodes: number;
}

/**
 * Returns what the variables ask for, or undefined if the API server runs alone.
 * @throws UsageError
 */
export function requestedExtras(
  env: Readonly<Record<string, string | undefined>>,
): Extras | undefined {
  const count = env[NODES_VARIABLE] || "0";
  if (!/^\d+$/.test(count)) {
    throw new UsageError(`${NODES_VARIABLE} must be a number of nodes, not "${count}"`);
  }
  const nodes = Number(count);
  const controllers = env[CONTROLLERS_VARIABLE];
  // Nodes need controllers: a new node has the taint not-ready until the node lifecycle controller
  // removes it.
  return controllers || nodes > 0 ? { controllers: controllers || "*", nodes } : undefined;
}

export interface Plan {
  /** The contents of the files that the flags below name, by path. They contain credentials. */
  files: Map<string, string>;
  /** Flags to append to the API server's. */
  serverFlags: string[];
  components: { name: string; flags: string[] }[];
  /** The kubeconfig with which to create the default StorageClass, if the cluster has nodes. */
  adminKubeconfig: string | undefined;
}

/** The flags of the API server that the other components depend on, with its defaults. */
const SERVER_FLAGS = {
  "authorization-mode": { type: "string", multiple: true },
  "bind-address": { type: "string", default: "0.0.0.0" },
  "secure-port": { type: "string", default: "6443" },
  "cert-dir": { type: "string", default: "/var/run/kubernetes" },
  "tls-cert-file": { type: "string", default: "" },
  "token-auth-file": { type: "string", default: "" },
  "service-account-signing-key-file": { type: "string", default: "" },
} as const;

export type ServerFlags = Record<
  Exclude<keyof typeof SERVER_FLAGS, "authorization-mode">,
  string
> & {
  "authorization-mode"?: string[];
};

/** Picks those flags from the API server's command line. The API server itself validates them. */
export function getServerFlags(args: string[]): ServerFlags {
  return parseArgs({ args, options: SERVER_FLAGS, strict: false }).values as ServerFlags;
}

export interface PlanDeps {
  random: Random;
  readFile(path: string): string;
}

/**
 * Plans the flags and files of the components that run next to the API server. The components
 * authenticate with static tokens, because envtest never writes the key of its client CA to disk.
 * @param directory where the plan's files go
 */
export function planExtras(
  deps: PlanDeps,
  extras: Extras,
  server: ServerFlags,
  directory: string,
): Plan {
  const files = new Map<string, string>();
  const tokens = server["token-auth-file"] ? [deps.readFile(server["token-auth-file"])] : [];
  const components = listComponents(extras, server).map(({ name, user, group = "", flags }) => {
    const token = uuid(deps.random);
    tokens.push(`${token},${user},,${group}`);
    const kubeconfig = join(directory, `${name}.conf`);
    files.set(kubeconfig, buildKubeconfig(server, token));
    return { name, flags: [`--kubeconfig=${kubeconfig}`, ...flags] };
  });
  const tokenFile = join(directory, "tokens.csv");
  files.set(tokenFile, `${tokens.join("\n")}\n`);
  const serverFlags = [`--token-auth-file=${tokenFile}`];
  // envtest only enables RBAC, which grants nodes nothing. A repeated flag adds to the list.
  const modes = (server["authorization-mode"] ?? []).flatMap((value) => value.split(","));
  if (extras.nodes > 0 && modes.includes("RBAC") && !modes.includes("Node")) {
    serverFlags.push("--authorization-mode=Node");
  }
  const adminKubeconfig = extras.nodes > 0 ? join(directory, "hollow-nodes.conf") : undefined;
  return { files, serverFlags, components, adminKubeconfig };
}

/**
 * Returns the extra components, with their users and flags. The users are the same as in a kubeadm
 * cluster, so that the webhooks under test see the names that they see in production.
 */
function listComponents(
  { controllers, nodes }: Extras,
  server: ServerFlags,
): { name: string; user: string; group?: string; flags: string[] }[] {
  const singleInstance = ["--leader-elect=false", "--secure-port=0"];

  const controllerManager = {
    name: "kube-controller-manager",
    user: "system:kube-controller-manager",
    flags: [
      ...singleInstance,
      `--controllers=${controllers}`,
      "--use-service-account-credentials",
      `--service-account-private-key-file=${server["service-account-signing-key-file"]}`,
      `--root-ca-file=${server["tls-cert-file"] || join(server["cert-dir"], "apiserver.crt")}`,
    ],
  };

  if (nodes === 0) return [controllerManager];
  return [
    controllerManager,
    { name: "kube-scheduler", user: "system:kube-scheduler", flags: singleInstance },
    // This user impersonates each node. The nodes have no taint, since there are no others for pods
    // to run on.
    {
      name: "hollow-nodes",
      user: "hollow-nodes",
      group: "system:masters",
      flags: [`--count=${nodes}`, "--register-with-taints="],
    },
  ];
}

/**
 * Returns a component's kubeconfig. The server's certificate can't be verified, since envtest
 * doesn't write its CA to disk either. The components only start once their parent process listens
 * on this address.
 */
function buildKubeconfig(server: ServerFlags, token: string): string {
  const host = ["0.0.0.0", "::"].includes(server["bind-address"])
    ? "127.0.0.1"
    : server["bind-address"];
  const cluster = {
    server: `https://${joinHostPort(host, Number(server["secure-port"]))}`,
    "insecure-skip-tls-verify": true,
  };
  return JSON.stringify({
    apiVersion: "v1",
    kind: "Config",
    clusters: [{ name: "envtest", cluster }],
    users: [{ name: "envtest", user: { token } }],
    contexts: [{ name: "envtest", context: { cluster: "envtest", user: "envtest" } }],
    "current-context": "envtest",
  });
}
