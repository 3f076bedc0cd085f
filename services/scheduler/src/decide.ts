import type { NodeInfo, Reservation } from "@flotilla/api/scheduling/index.ts";
import { hasLength, type Random, randomItem } from "@flotilla/base";
import {
  type Cycle,
  FilterError,
  type Instance,
  type Plugin,
  type Rejection,
  rejectUnresolvable,
} from "./plugin.ts";

export type Decision =
  | {
      kind: "node";
      node: NodeInfo;
      evaluated: number;
      feasible: readonly NodeInfo[];
      reserve(): ReservedBy[];
    }
  | {
      kind: "none";
      rejections: Map<string, Rejection>;
      plugins: Set<string>;
      preFilterMessage?: string;
      postFilter?(): Promise<string>[];
    }
  | { kind: "failed"; why: string };

export type ReservedBy = Reservation & { plugin: string };

export interface Framework {
  plugins: readonly { plugin: Plugin; weight: number }[];
  random: Random;
  /**
   * Filtering stops once this percentage of all nodes has proved feasible. 0 means that it depends
   * on the cluster's size.
   */
  nodesToScorePercent: number;
}

interface Running {
  plugin: Plugin;
  weight: number;
  instance: Instance;
}

/**
 * With at most this many nodes, all are evaluated. With more, filtering stops once enough feasible
 * nodes have been found.
 */
const MIN_FEASIBLE_NODES = 100;
const MIN_PERCENT = 5;

/**
 * Filters and scores the nodes for a pod (upstream's schedulePod), and returns the best one or why
 * none is feasible. This function is pure, except that it breaks ties at random. Filtering begins
 * at the node with index `start`.
 */
export function decide(cycle: Cycle, framework: Framework, start = 0): Decision {
  const { running, nodes, verdictOn, postFilter } = startCycle(cycle, framework);
  const refused = preFilterResult(running, cycle);
  if (refused) return refused;

  // Victims were preempted for the pod on its nominated node, so it goes there even if another node
  // scores higher.
  const nominatedName = cycle.pod.status?.nominatedNodeName;
  const nominated = nominatedName && nodes.find(({ name }) => name === nominatedName);
  if (nominated && !verdictOn(nominated)) return chosen(running, nominated, [nominated], 0);

  const requested = numFeasibleNodesToFind(nodes.length, framework.nodesToScorePercent);
  const feasible: NodeInfo[] = [];
  const rejections = new Map<string, Rejection>();
  const plugins = new Set<string>();
  let evaluated = 0;
  for (; evaluated < nodes.length && feasible.length < requested; evaluated++) {
    const node = nodes[(start + evaluated) % nodes.length]!;
    const verdict = verdictOn(node);
    if (verdict && "why" in verdict) return { kind: "failed", why: verdict.why };
    if (!verdict) {
      feasible.push(node);
    } else {
      rejections.set(node.name, verdict.rejection);
      plugins.add(verdict.plugin);
    }
  }

  if (feasible.length === 0) return { kind: "none", rejections, plugins, postFilter };
  return chosen(running, selectHost(running, feasible, framework.random), feasible, evaluated);
}

/**
 * The plugin instances of one scheduling cycle. `running` and `nodes` exclude nominated pods, so
 * these don't change any scores.
 */
interface CycleState {
  running: Running[];
  nodes: readonly NodeInfo[];
  verdictOn(node: NodeInfo): Verdict;
  postFilter(): Promise<string>[];
}

/**
 * Starts the plugins for a scheduling cycle. A nominated pod may arrive or not. So if there are
 * any, a node must pass the filters twice: with these pods, and without them.
 */
function startCycle(cycle: Cycle, { plugins }: Framework): CycleState {
  const begin = (view: Cycle) =>
    plugins.map(({ plugin, weight }) => ({ plugin, weight, instance: plugin.begin(view) }));
  const first = begin(cycle);
  const postFilter = () =>
    first.map(({ instance }) => instance.postFilter?.()).filter((result) => result !== undefined);
  const withNominated = cycle.snapshot.copies.filter(({ nominated }) => nominated.size > 0);
  const firstVerdict = combineFilters(first);
  if (withNominated.length === 0) {
    return { running: first, nodes: cycle.snapshot.nodes, verdictOn: firstVerdict, postFilter };
  }
  const copies = new Map(withNominated.map((node) => [node, node.without(node.nominated)]));
  const snapshot = cycle.snapshot.replace(copies);
  const running = begin({ ...cycle, snapshot });
  const secondVerdict = combineFilters(running);
  const views = new Map(
    [...copies].map(([node, without]) => [node.name, { withNominated: node, without }]),
  );
  const verdictOn = (node: NodeInfo) => {
    const view = views.get(node.name);
    return firstVerdict(view?.withNominated ?? node) ?? secondVerdict(view?.without ?? node);
  };
  return { running, nodes: snapshot.nodes, verdictOn, postFilter };
}

function chosen(
  running: Running[],
  node: NodeInfo,
  feasible: readonly NodeInfo[],
  evaluated: number,
): Decision {
  const reserve = () =>
    running
      .map(({ plugin, instance }) => {
        const reservation = instance.reserve?.(node);
        return reservation ? { plugin: plugin.name, ...reservation } : undefined;
      })
      .filter((reservation) => reservation !== undefined);
  return { kind: "node", node, evaluated, feasible, reserve };
}

/**
 * Returns a decision without a node if a plugin rejects the pod in PreFilter, which applies to
 * every node.
 */
function preFilterResult(running: Running[], { snapshot }: Cycle): Decision | undefined {
  const found = running.find(({ instance }) => instance.preFilterRejection !== undefined);
  const preFilterMessage = found?.instance.preFilterRejection;
  if (!found || preFilterMessage === undefined) return undefined;
  const rejections = new Map(
    snapshot.nodes.map(({ name }) => [name, { reasons: [preFilterMessage], unresolvable: true }]),
  );
  return { kind: "none", rejections, plugins: new Set([found.plugin.name]), preFilterMessage };
}

/** The first rejection of a node, or why a filter failed, or undefined if the pod fits there. */
type Verdict = { rejection: Rejection; plugin: string } | { why: string } | undefined;

/**
 * Returns a function that runs the filters on a node. Most plugins have nothing to check for a
 * given pod, and are left out here once.
 */
function combineFilters(running: readonly Running[]): (node: NodeInfo) => Verdict {
  const allowLists = running
    .map(({ plugin, instance: { nodeNames } }) =>
      nodeNames ? { plugin: plugin.name, nodeNames } : undefined,
    )
    .filter((list) => list !== undefined);
  const filters = running
    .map(({ plugin, instance: { filter } }) =>
      filter ? { plugin: plugin.name, filter } : undefined,
    )
    .filter((entry) => entry !== undefined);
  return (node) => {
    for (const { plugin, nodeNames } of allowLists) {
      if (!nodeNames.has(node.name)) {
        return {
          rejection: rejectUnresolvable(`node(s) didn't satisfy plugin(s) [${plugin}]`),
          plugin,
        };
      }
    }
    for (const { plugin, filter } of filters) {
      try {
        const rejection = filter(node);
        if (rejection) return { rejection, plugin };
      } catch (error) {
        if (!(error instanceof FilterError)) throw error;
        return { why: `running "${plugin}" filter plugin: ${error.message}` };
      }
    }
    return undefined;
  };
}

/**
 * Returns why the pod would not fit on this node, or undefined if it would. Preemption uses this to
 * try nodes without some of their pods.
 */
export function rejectionOn(
  cycle: Cycle,
  framework: Framework,
  node: NodeInfo,
): Rejection | undefined {
  const verdict = startCycle(cycle, framework).verdictOn(node);
  return verdict && "why" in verdict ? rejectUnresolvable(verdict.why) : verdict?.rejection;
}

function selectHost(running: Running[], feasible: NodeInfo[], random: Random): NodeInfo {
  if (hasLength(feasible, 1)) return feasible[0];
  const totals = feasible.map(() => 0);
  for (const { instance, weight } of running) {
    const { score } = instance;
    if (!score || weight === 0) continue;
    instance.beforeScores?.(feasible);
    const raw = feasible.map((node) => score(node));
    const scores = instance.normalize?.(raw, feasible) ?? raw;
    for (let i = 0; i < totals.length; i++) totals[i]! += scores[i]! * weight;
  }
  const top = Math.max(...totals);
  const tied = feasible.filter((_, i) => totals[i] === top);
  return randomItem(random, tied);
}

/**
 * Returns how many feasible nodes to find before filtering stops, like upstream's
 * percentageOfNodesToScore. If no percentage is given, it falls as the cluster grows.
 */
function numFeasibleNodesToFind(nodes: number, givenPercent: number): number {
  if (nodes <= MIN_FEASIBLE_NODES) return nodes;
  const percent = givenPercent || Math.max(MIN_PERCENT, 50 - Math.floor(nodes / 125));
  return Math.max(MIN_FEASIBLE_NODES, Math.floor((nodes * percent) / 100));
}
