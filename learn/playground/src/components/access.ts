import { type ApiClient, type ClientConfig, createClient } from "@flotilla/client";
import { ServerPool } from "@flotilla/client/grpc/servers.ts";
import { CONTROLLERS } from "@flotilla/controller-manager";
import type { SimProcess } from "../virtual/process.ts";

/** The cluster's static users and their groups. Each user's token is derived from its name. */
const USERS: Readonly<Record<string, string>> = {
  admin: "system:masters",
  "system:kube-controller-manager": "",
  "system:kube-scheduler": "",
};

const accountUser = (account: string) => `system:serviceaccount:kube-system:${account}`;
const ACCOUNTS = [
  ...new Set(CONTROLLERS.map(({ account }) => account).filter((account) => account !== undefined)),
];
const ACCOUNT_GROUPS = "system:serviceaccounts,system:serviceaccounts:kube-system";

const nodeUser = (node: string) => `system:node:${node}`;

/** Returns the text of --token-auth-file. */
export const formatTokens = (nodes: readonly string[]): string =>
  [
    ...Object.entries(USERS),
    ...ACCOUNTS.map((account) => [accountUser(account), ACCOUNT_GROUPS] as const),
    ...nodes.map((node) => [nodeUser(node), "system:nodes"] as const),
  ]
    .map(([name, groups]) => `${getToken(name)},${name},${name},"${groups}"`)
    .join("\n");

export const getToken = (user: string) => user.replaceAll(":", "-");

export interface Access {
  readonly user: string;
  /** The API servers, of which the first one is used until it fails. */
  readonly servers: readonly string[];
}

export const accessOfNode = (node: string, servers: readonly string[]): Access => ({
  user: nodeUser(node),
  servers,
});

/** Connects a process to the API servers, in the same way as a component's kubeconfig does. */
export function connect(process: SimProcess, { user, servers }: Access): ApiClient {
  return createClient(createDeps(process), buildClientConfig(user, servers));
}

/**
 * Creates an API client for a user outside the cluster.
 * @param isUsable whether the server at this index may receive new requests and watches
 */
export function connectFromOutside(
  process: SimProcess,
  { user, servers }: Access,
  isUsable: (index: number) => boolean,
): ApiClient {
  const deps = createDeps(process);
  const config = buildClientConfig(user, servers);
  return createClient({ ...deps, servers: new CheckedServers(deps, config, isUsable) }, config);
}

/** Skips unusable servers, unless all are unusable. */
class CheckedServers extends ServerPool {
  private readonly isUsable: (index: number) => boolean;

  constructor(
    deps: ReturnType<typeof createDeps>,
    config: ClientConfig,
    isUsable: (index: number) => boolean,
  ) {
    super(deps, config);
    this.isUsable = isUsable;
  }

  override ready(): ReturnType<ServerPool["ready"]> {
    for (let tried = 1; tried < this.size && !this.isUsable(this.index); tried++) {
      this.failed(this.index, "it has no etcd quorum");
    }
    return super.ready();
  }
}

/**
 * Connects the controllers of a process. Each acts as its own service account, and all share one
 * connection.
 */
export function connectAccounts(
  process: SimProcess,
  servers: readonly string[],
): (account: string) => ApiClient {
  const deps = createDeps(process);
  const shared = new ServerPool(deps, buildClientConfig("", servers));
  return (account) => {
    const config = {
      ...buildClientConfig(accountUser(account), servers),
      userAgent: `kube-controller-manager/${account}`,
    };
    return createClient({ ...deps, servers: shared }, config);
  };
}

const buildClientConfig = (user: string, servers: readonly string[]): ClientConfig => ({
  server: "http://in-memory",
  grpcServers: servers.map((url) => new URL(url).host),
  tls: {},
  credentials: { kind: "token", token: getToken(user) },
  userAgent: user.split(":")[1] ?? user,
});

const createDeps = ({ clock, random, log, dial }: SimProcess) => ({
  clock,
  random,
  log,
  dial,
  readFile: (path: string): never => {
    throw new Error(`the simulation has no file ${path}`);
  },
});
