import type { Node, NodeMetrics, Pod, PodMetrics, Stored } from "@flotilla/api";
import {
  addResourceLists,
  quantityMilliValue,
  quantityValue,
  type ResourceList,
} from "@flotilla/api/quantity.ts";
import { type Call, command } from "../command.ts";
import { CommandError, usageError } from "../errors.ts";
import { bool, type Flag, text } from "../flags/flag.ts";
import { alignColumns, TABLE } from "../print/tab-writer.ts";
import type { Query } from "../server/server.ts";

const API = "/apis/metrics.k8s.io/v1beta1";
/** Younger pods may not have metrics yet. */
const METRICS_DELAY_MS = 120_000;
const BYTES_PER_MI = 1 << 20;

const FLAGS = {
  "no-headers": bool("Don't print headers."),
  selector: text("Only objects with these labels.", "l"),
  "sort-by": text("cpu or memory."),
};

const cpu = (usage: ResourceList): string => `${quantityMilliValue(usage["cpu"])}m`;
const memory = (usage: ResourceList): string =>
  `${Math.floor(quantityValue(usage["memory"]) / BYTES_PER_MI)}Mi`;

interface Row {
  readonly names: readonly string[];
  readonly usage: ResourceList;
}

/** Sorts by name, or the largest usage first. */
function sorted<T extends Row>(rows: readonly T[], by: string): T[] {
  const name = ({ names }: Row) => names.join("/");
  const amount = ({ usage }: Row) => (by === "" ? 0 : quantityMilliValue(usage[by]));
  return rows.toSorted((a, b) => amount(b) - amount(a) || (name(a) < name(b) ? -1 : 1));
}

type TopCall = Call<typeof FLAGS>;

function check({ args, flags, path }: TopCall, usage: string): void {
  if (args.length > 1) throw usageError(path, usage);
  if (!["", "cpu", "memory"].includes(flags["sort-by"])) {
    throw new CommandError("--sort-by accepts only cpu or memory");
  }
  if (args.length > 0 && flags.selector !== "") {
    throw new CommandError("only one of NAME or --selector can be provided");
  }
}

function printRows(
  { flags, print }: TopCall,
  head: readonly string[],
  rows: readonly (readonly string[])[],
): void {
  const all = flags["no-headers"] ? rows : [head, ...rows];
  print(
    alignColumns(
      all.map((cells) => cells.map((cell) => `${cell}\t`).join("")).join("\n"),
      TABLE,
    ).concat("\n"),
  );
}

/** Reads one object, or all that match. */
async function read<T>(
  { server }: TopCall,
  path: string,
  name: string | undefined,
  query: Query,
): Promise<T[]> {
  if (name !== undefined) return [await server.request<T>(`${path}/${name}`)];
  return (await server.request<{ items?: T[] }>(path, { query })).items ?? [];
}

const node = command({
  name: "node",
  aliases: ["nodes", "no"],
  summary: "Show how much CPU and memory the nodes use",
  usage: "[NAME | -l label]",
  flags: {
    ...FLAGS,
    "show-capacity": bool("Compute percentages from capacity instead of allocatable."),
  },
  async run(call) {
    const { args, flags } = call;
    check(call, "node [NAME | -l label]");

    const query = { labelSelector: flags.selector };
    const metrics = await read<Stored<NodeMetrics>>(call, `${API}/nodes`, args[0], query);
    if (metrics.length === 0) throw new CommandError("metrics not available yet");
    const nodes = await read<Stored<Node>>(call, "/api/v1/nodes", args[0], query);

    const rows = sorted(
      metrics.map(({ metadata, usage }) => ({ names: [metadata.name], usage })),
      flags["sort-by"],
    ).map(({ names, usage }) => {
      const status = nodes.find(({ metadata }) => metadata.name === names[0])?.status;
      const available = (flags["show-capacity"] ? status?.capacity : status?.allocatable) ?? {};
      const utilization = (resource: string) =>
        `${Math.floor((quantityMilliValue(usage[resource]) / quantityMilliValue(available[resource])) * 100)}%`;
      return [...names, cpu(usage), utilization("cpu"), memory(usage), utilization("memory")];
    });

    const measured = new Set(metrics.map(({ metadata }) => metadata.name));
    const missing = nodes.filter(({ metadata }) => !measured.has(metadata.name));
    const unknown = missing.map(({ metadata }) => [
      metadata.name,
      ...Array<string>(4).fill("<unknown>"),
    ]);

    printRows(
      call,
      ["NAME", "CPU(cores)", "CPU(%)", "MEMORY(bytes)", "MEMORY(%)"],
      [...rows, ...unknown],
    );
  },
});

const POD_FLAGS = {
  ...FLAGS,
  "all-namespaces": bool("Show the pods of all namespaces.", "A"),
  containers: bool("A line for each container."),
  "field-selector": text("Only pods with these fields."),
  sum: bool("Add a line with the sum."),
  // biome-ignore lint/suspicious/noExplicitAny: holds values of different kinds; unknown would break the variance
} satisfies Record<string, Flag<any>>;

const pod = command({
  name: "pod",
  aliases: ["pods", "po"],
  summary: "Show how much CPU and memory the pods use",
  usage: "[NAME | -l label]",
  flags: POD_FLAGS,
  async run(call) {
    const { args, flags, namespace, printErr } = call;
    check(call, "pod [NAME | -l label]");
    const allNamespaces = flags["all-namespaces"];
    const within = allNamespaces ? "" : `/namespaces/${namespace}`;
    const query = { labelSelector: flags.selector, fieldSelector: flags["field-selector"] };
    const metrics = await read<Stored<PodMetrics>>(call, `${API}${within}/pods`, args[0], query);

    if (metrics.length === 0) {
      checkAge(
        await read<Stored<Pod>>(call, `/api/v1${within}/pods`, undefined, query),
        call.env.clock.now(),
      );
      return printErr(
        allNamespaces ? "No resources found\n" : `No resources found in ${namespace} namespace.\n`,
      );
    }

    const lines = metrics.flatMap(({ metadata, containers }): Row[] => {
      const names = [...(allNamespaces ? [metadata.namespace!] : []), metadata.name];
      if (flags.containers) {
        return containers.map(({ name, usage }) => ({ names: [...names, name], usage }));
      }
      return [{ names, usage: sumResourceLists(containers.map(({ usage }) => usage)) }];
    });
    const head = [
      ...(allNamespaces ? ["NAMESPACE"] : []),
      ...(flags.containers ? ["POD"] : []),
      "NAME",
      "CPU(cores)",
      "MEMORY(bytes)",
    ];
    const rows = sorted(lines, flags["sort-by"]).map(({ names, usage }) => [
      ...names,
      cpu(usage),
      memory(usage),
    ]);

    if (flags.sum) {
      const empty = Array<string>(head.length - 2).fill("");
      const total = sumResourceLists(lines.map(({ usage }) => usage));
      rows.push([...empty, "________", "________"], [...empty, cpu(total), memory(total)]);
    }
    printRows(call, head, rows);
  },
});

const sumResourceLists = (lists: readonly ResourceList[]): ResourceList =>
  lists.reduce(addResourceLists, {});

/**
 * @throws CommandError if there are pods, since their metrics are then missing or not available yet
 */
function checkAge(pods: readonly Stored<Pod>[], nowMs: number): void {
  if (pods.length === 0) return;
  for (const { metadata } of pods) {
    const ageMs = nowMs - Date.parse(metadata.creationTimestamp);
    if (ageMs > METRICS_DELAY_MS) {
      throw new CommandError(
        `Metrics not available for pod ${metadata.namespace}/${metadata.name}, age: ${Math.floor(ageMs / 1000)}s`,
      );
    }
  }
  throw new CommandError("metrics not available yet");
}

export const top = command({
  name: "top",
  summary: "Show how much CPU and memory is used",
  usage: "SUBCOMMAND",
  flags: {},
  subcommands: [node, pod],
});
