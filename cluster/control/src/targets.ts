/** A component on one node, such as etcd on cp1. */
export interface Component {
  /** The name of this replica, such as "etcd-cp1". */
  name: string;
  component: string;
  node: string;
}

/**
 * The result of resolving `etcd@cp1`, `etcd-cp1`, `worker1` or `scheduler-leader`: a node, or one
 * or more components.
 */
export type Target<C extends Component = Component> =
  | { kind: "node"; name: string }
  | { kind: "components"; components: C[] }
  | { kind: "unknown"; why: string };

export interface Leaders {
  etcd?: string;
  "kube-scheduler"?: string;
  "kube-controller-manager"?: string;
}

/** Returns whether the component's replicas elect a leader. */
export const hasLeaderElection = (component: string): component is keyof Leaders =>
  Object.values(LEADER_ALIASES).includes(component as keyof Leaders);

const LEADER_ALIASES: Record<string, keyof Leaders> = {
  etcd: "etcd",
  scheduler: "kube-scheduler",
  "kube-scheduler": "kube-scheduler",
  "controller-manager": "kube-controller-manager",
  "kube-controller-manager": "kube-controller-manager",
};

/**
 * Returns the component of a leader alias such as "etcd-leader", or undefined for any other text.
 */
export function parseLeaderAlias(text: string): keyof Leaders | undefined {
  const alias = /^(.+)-leader$/.exec(text)?.[1];
  return alias !== undefined && Object.hasOwn(LEADER_ALIASES, alias)
    ? LEADER_ALIASES[alias]
    : undefined;
}

/** Short names for components. */
const COMPONENT_ALIASES: Record<string, string> = {
  apiserver: "kube-apiserver",
  scheduler: "kube-scheduler",
  "controller-manager": "kube-controller-manager",
  proxy: "kube-proxy",
  dns: "kube-dns",
  cri: "container-runtime",
  runtime: "container-runtime",
};

export function resolveTarget<C extends Component>(
  text: string,
  nodes: readonly string[],
  components: readonly C[],
  leaders: Leaders,
): Target<C> {
  if (nodes.includes(text)) return { kind: "node", name: text };

  const elected = parseLeaderAlias(text);
  if (elected) return leaderTarget(elected, components, leaders);

  const at = text.indexOf("@");
  const exact = components.filter((c) => c.name === text);
  if (exact.length > 0) return { kind: "components", components: exact };

  const split: [string, string] | undefined =
    at > 0 ? [text.slice(0, at), text.slice(at + 1)] : splitAtNode(text, nodes);
  if (split) {
    const [alias, node] = split;
    const component = COMPONENT_ALIASES[alias] ?? alias;
    if (!nodes.includes(node)) {
      return { kind: "unknown", why: `there is no node "${node}"; there are ${nodes.join(", ")}` };
    }

    const found = components.filter((c) => c.node === node && c.component === component);
    if (found.length > 0) return { kind: "components", components: found };

    const onNode = components.filter((c) => c.node === node).map((c) => c.component);
    return {
      kind: "unknown",
      why: `there is no "${component}" on ${node}; there are ${[...new Set(onNode)].join(", ")}`,
    };
  }

  const name = COMPONENT_ALIASES[text] ?? text;
  const replicas = components.filter((c) => c.component === name);
  if (replicas.length === 1) return { kind: "components", components: replicas };
  if (replicas.length > 1) {
    return {
      kind: "unknown",
      why: `"${text}" runs on several nodes; specify one: ${replicas.map((c) => `${name}@${c.node}`).join(", ")}`,
    };
  }

  return {
    kind: "unknown",
    why: `there is no node or component "${text}"; \`flotilla status\` lists them`,
  };
}

function leaderTarget<C extends Component>(
  component: keyof Leaders,
  components: readonly C[],
  leaders: Leaders,
): Target<C> {
  const node = leaders[component];
  const found = components.filter((c) => c.component === component && c.node === node);
  return found.length > 0
    ? { kind: "components", components: found }
    : { kind: "unknown", why: `${component} has no leader right now` };
}

function splitAtNode(text: string, nodes: readonly string[]): [string, string] | undefined {
  const node = nodes.find((name) => text.endsWith(`-${name}`));
  return node ? [text.slice(0, -node.length - 1), node] : undefined;
}
