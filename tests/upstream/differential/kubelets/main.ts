// Compares upstream's kubelet with ours: the same pods on one node of each must get the same status
// and the same events.
import { readVersion, UPSTREAM } from "../../../support/controllers.ts";
import type { Json } from "../api.ts";
import { difference } from "../state.ts";
import { eventLines, statusLines } from "./describe.ts";
import { NODE_OF, Nodes } from "./nodes.ts";
import { CHANGES } from "./pods/changes.ts";
import { PODS, PRESENT } from "./pods/index.ts";

type Side = keyof typeof NODE_OF;
const IMPLEMENTATIONS: readonly Side[] = ["upstream", "ours"];

/** Number of pods that exist at the same time on each node. */
const CONCURRENCY = 50;
/** The same when pods that seemed to differ are compared again. */
const RECHECK_CONCURRENCY = 15;
/**
 * The status of a crashing pod keeps changing, so a difference counts only if it persists for this
 * many polls.
 */
const POLLS = 10;
const POLL_INTERVAL_MS = 2_000;
/** A kubelet is considered stable after this many polls without a new event type or phase. */
const STABLE_POLLS = 3;
const pause = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

class Comparison {
  private readonly nodes: Nodes;

  constructor(nodes: Nodes) {
    this.nodes = nodes;
  }

  async prepare(): Promise<void> {
    const metadata = { name: "present" };
    for (const namespace of IMPLEMENTATIONS) {
      await this.nodes.cluster.kubectl("create", "namespace", namespace);
      const secret = {
        apiVersion: "v1",
        kind: "Secret",
        metadata: { ...metadata, namespace },
        stringData: PRESENT,
      };
      const configMap = {
        apiVersion: "v1",
        kind: "ConfigMap",
        metadata: { ...metadata, namespace },
        data: PRESENT,
      };
      await this.nodes.cluster.apply(
        JSON.stringify({ apiVersion: "v1", kind: "List", items: [secret, configMap] }),
      );
    }
  }

  /** Yields the differences of each pod. */
  async *inBatches(
    names: readonly string[],
    size: number,
  ): AsyncGenerator<[name: string, differences: string[]]> {
    for (let i = 0; i < names.length; i += size) {
      const chosen = names.slice(i, i + size);
      const found = await this.run(chosen);
      for (const name of chosen) {
        yield [name, found.filter((line) => line.slice(2).startsWith(`${name}: `))];
      }
    }
  }

  /**
   * Creates these pods on both nodes. Returns the differences between them, and between their final
   * states.
   */
  private async run(names: readonly string[]): Promise<string[]> {
    // Upstream's kubelet starts all pods at once, which would starve ours of CPU, so they take
    // turns.
    for (const namespace of IMPLEMENTATIONS.toReversed()) {
      const items = names.map((name) => ({
        apiVersion: "v1",
        kind: "Pod",
        metadata: { name, namespace },
        spec: { terminationGracePeriodSeconds: 5, ...PODS[name], nodeName: NODE_OF[namespace] },
      }));
      await this.nodes.cluster.apply(JSON.stringify({ apiVersion: "v1", kind: "List", items }));
      if (namespace === "ours") await this.waitUntilStable();
    }

    const persistent = await this.persistentDifferences();
    if (await this.change(names)) {
      persistent.push(
        ...(await this.persistentDifferences()).filter((line) => !persistent.includes(line)),
      );
    }

    // What a kubelet says last about a pod is only seen in its last state, which a finalizer keeps.
    await this.onAll(
      names,
      "patch",
      "--type=merge",
      `-p={"metadata":{"finalizers":["example.com/look"]}}`,
    );
    await this.onAll(names, "delete", "--wait=false");
    const last = await this.persistentDifferences();
    await this.onAll(names, "patch", "--type=merge", `-p={"metadata":{"finalizers":null}}`);

    return [
      ...persistent,
      ...last
        .filter((line) => !persistent.includes(line))
        .map((line) => `${line} (after its deletion)`),
    ];
  }

  /** Makes the changes that belong to these pods. Returns whether there were any. */
  private async change(names: readonly string[]): Promise<boolean> {
    const changed = names.filter((name) => CHANGES.has(name));
    for (const name of changed) {
      const { subresource, patch } = CHANGES.get(name)!;
      await this.onAll(
        [name],
        "patch",
        `-p=${JSON.stringify(patch)}`,
        ...(subresource ? [`--subresource=${subresource}`] : []),
      );
    }
    return changed.length > 0;
  }

  private async onAll(names: readonly string[], verb: string, ...flags: string[]): Promise<void> {
    await Promise.all(
      IMPLEMENTATIONS.map((namespace) =>
        this.nodes.cluster.kubectl(verb, "pod", ...names, "-n", namespace, ...flags),
      ),
    );
  }

  private async waitUntilStable(): Promise<void> {
    const seen = new Set<string>();
    for (let stablePolls = 0; stablePolls < STABLE_POLLS;) {
      await pause(POLL_INTERVAL_MS);
      const before = seen.size;
      for (const implementation of IMPLEMENTATIONS) {
        for (const line of await this.poll(implementation)) {
          if (/: (event|phase)/.test(line)) seen.add(`${implementation} ${line}`);
        }
      }
      stablePolls = seen.size > before ? 0 : stablePolls + 1;
    }
  }

  /**
   * Waits until both kubelets are stable. Returns the differences that persist over several polls.
   */
  private async persistentDifferences(): Promise<string[]> {
    await this.waitUntilStable();
    let found: string[] | undefined;
    for (let i = 0; i < POLLS && found?.length !== 0; i++) {
      if (found) await pause(POLL_INTERVAL_MS);
      const [expected, actual] = (await Promise.all(
        IMPLEMENTATIONS.map((implementation) => this.poll(implementation)),
      )) as [string[], string[]];
      const now = difference(expected, actual);
      found = found?.filter((line) => now.includes(line)) ?? now;
    }
    return found!;
  }

  private async poll(namespace: Side): Promise<string[]> {
    const list = async (resource: string): Promise<Json[]> =>
      (await this.nodes.cluster.json("get", resource, "-n", namespace)).items;
    const [pods, events] = await Promise.all([list("pods"), list("events")]);
    const present = new Set(pods.map(({ metadata }) => metadata.uid));
    return [
      ...pods.flatMap(statusLines),
      ...eventLines(events.filter(({ involvedObject }) => present.has(involvedObject.uid))),
    ];
  }
}

/** Compares the pods whose names contain one of `words`, or all. Returns the exit code. */
export async function compareKubelets(words: readonly string[]): Promise<number> {
  const program = UPSTREAM.kubelet;
  if (!program) {
    console.error("upstream's kubelet is not here. Put it on the PATH, or name it in KUBELET.");
    return 2;
  }

  const names = Object.keys(PODS).filter(
    (name) => words.length === 0 || words.some((word) => name.includes(word)),
  );
  console.log(`upstream's kubelet is of ${readVersion(program)}`);

  const nodes = await Nodes.start(program);
  const different = new Set<string>();
  for (const signal of ["SIGINT", "SIGTERM"]) {
    process.once(signal, () => void nodes.stop().finally(() => process.exit(130)));
  }

  try {
    const comparison = new Comparison(nodes);
    await comparison.prepare();
    const suspected: string[] = [];
    for await (const [name, lines] of comparison.inBatches(names, CONCURRENCY)) {
      if (lines.length === 0) {
        console.log(`same      ${name}`);
      } else {
        suspected.push(name);
      }
    }
    // With many pods at once, a kubelet may only have been late.
    for await (const [name, lines] of comparison.inBatches(suspected, RECHECK_CONCURRENCY)) {
      if (lines.length > 0) different.add(name);
      console.log(
        [
          `${lines.length > 0 ? "DIFFERENT" : "same     "} ${name}`,
          ...lines.map((line) => `    ${line}`),
        ].join("\n"),
      );
    }
  } finally {
    await nodes.stop();
  }

  console.log(
    `${names.length - different.size} of ${names.length} pods are the same ("-": only upstream's, "+": only ours)`,
  );
  return different.size > 0 ? 1 : 0;
}
