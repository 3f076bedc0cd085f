import type { Pod } from "@flotilla/api";
import { afterLast, hasAtLeast } from "@flotilla/base";
import { type Call, command } from "../command.ts";
import { CommandError, throwAll, usageError } from "../errors.ts";
import { bool, duration, int, text } from "../flags/flag.ts";
import { readArguments } from "../objects/arguments.ts";
import { readAll } from "../objects/found.ts";
import { select } from "../objects/select.ts";
import { resolveContainer } from "../pods/containers.ts";
import { findPods, inNamespace, namedObject } from "../pods/find.ts";
import type { Query } from "../server/server.ts";

const FLAGS = {
  "all-containers": bool("The logs of all containers."),
  "all-pods": bool("The logs of all pods of the object, with a prefix."),
  container: text("The container.", "c"),
  follow: bool("Stream the logs.", "f"),
  "ignore-errors": bool("Continue if a log can't be read."),
  "limit-bytes": int("How many bytes are shown at most. 0 means all."),
  "max-log-requests": int("How many logs are followed at the same time at most.", 5),
  "pod-running-timeout": duration("How long to wait for a pod.", 20_000),
  prefix: bool("Begin each line with its pod and container."),
  previous: bool("The log of the container that ran before this one.", "p"),
  selector: text("The logs of all pods with these labels.", "l"),
  since: duration("Only lines that are younger than this, such as 5m."),
  "since-time": text("Only lines since this time, such as 2026-01-31T12:00:00Z."),
  tail: int("How many lines are shown, from the end. -1 means all, or 10 with a selector.", -1),
  timestamps: bool("Begin each line with its time."),
};
type LogsCall = Call<typeof FLAGS>;

const USAGE =
  "expected 'logs [-f] [-p] (POD | TYPE/NAME) [-c CONTAINER]'.\nPOD or TYPE/NAME is a required argument for the logs command";
const LINES_WITH_SELECTOR = 10;

export const logs = command({
  name: "logs",
  summary: "Print the logs for a container in a pod",
  usage: "[-f] [-p] (POD | TYPE/NAME) [-c CONTAINER]",
  examples: [
    ["kubectl logs web-1", "The log of a pod's container"],
    ["kubectl logs -f deployment/web", "Stream the log of one of its pods"],
    ["kubectl logs -l app=web --prefix", "The last lines of all pods with a label"],
  ],
  flags: FLAGS,
  async run(call) {
    const { flags } = call;
    const pods = await podsFor(call);
    const query = buildQuery(call);
    const sources = pods.flatMap((pod) =>
      selectContainers(call, pod).map((container) => ({ pod, container })),
    );
    if (flags.follow && sources.length > flags["max-log-requests"]) {
      throw new CommandError(
        `you are attempting to follow ${sources.length} log streams, but maximum allowed concurrency is ${flags["max-log-requests"]}, use --max-log-requests to increase the limit`,
      );
    }
    const show = ({ pod, container }: (typeof sources)[number]) =>
      printLog(call, pod, container, query);
    if (flags.follow) return void (await Promise.all(sources.map(show)));
    for (const source of sources) await show(source);
  },
});

async function podsFor(call: LogsCall): Promise<readonly Pod[]> {
  const { args, flags, path, given, kinds, namespace, server } = call;
  if (args.length > 2 || (args.length === 0 && flags.selector === "")) {
    throw usageError(path, USAGE);
  }
  if (args.length === 1 && flags.selector !== "") {
    throw usageError(path, "only a selector (-l) or a POD name is allowed");
  }
  check(call);
  if (args.length === 2 && given("container")) {
    throw new CommandError("only one of -c or an inline [CONTAINER] arg is allowed");
  }

  const [name] = args;
  if (flags.selector !== "" || name === undefined) {
    const requested = await select(kinds, readArguments(["pods"]), {
      namespace,
      selector: flags.selector,
    });
    const { found, errors } = await readAll(server, requested);
    throwAll(errors);
    if (found.length === 0) call.printErr(`No resources found in ${namespace} namespace.\n`);
    return found.map(({ object }) => object as Pod);
  }

  const object = await namedObject(call, name).catch((error) =>
    Promise.reject(inNamespace(error, namespace)),
  );
  const pods = await findPods(call, object, flags["pod-running-timeout"], "get the logs from");
  if (flags["all-pods"]) return pods;
  if (hasAtLeast(pods, 2)) {
    call.printErr(`Found ${pods.length} pods, using pod/${pods[0].metadata.name}\n`);
  }
  return pods.slice(0, 1);
}

function check({ flags, args }: LogsCall): void {
  if (flags["since-time"] !== "" && flags.since !== 0) {
    throw new CommandError("at most one of `sinceTime` or `sinceSeconds` may be specified");
  }
  const container = flags.container || args[1] || "";
  if (flags["all-containers"] && container !== "") {
    throw new CommandError(
      `--all-containers=true should not be specified with container name ${container}`,
    );
  }
  if (flags["limit-bytes"] < 0) throw new CommandError("--limit-bytes must be greater than 0");
  if (flags.since < 0) throw new CommandError("--since must be greater than 0");
  if (flags.tail < -1) throw new CommandError("--tail must be greater than or equal to -1");
}

function buildQuery({ flags, given }: LogsCall): Query {
  const tail = flags.selector !== "" && !given("tail") ? LINES_WITH_SELECTOR : flags.tail;
  return {
    follow: flags.follow || undefined,
    previous: flags.previous || undefined,
    timestamps: flags.timestamps || undefined,
    limitBytes: flags["limit-bytes"] || undefined,
    sinceSeconds: flags.since === 0 ? undefined : Math.round(flags.since / 1000),
    sinceTime: flags["since-time"] || undefined,
    tailLines: tail === -1 ? undefined : tail,
  };
}

function selectContainers({ flags, args, printErr }: LogsCall, pod: Pod): string[] {
  const { containers, initContainers = [], ephemeralContainers = [] } = pod.spec;
  if (flags["all-containers"]) {
    return [...initContainers, ...containers, ...ephemeralContainers].map(({ name }) => name);
  }
  return [
    resolveContainer(
      pod,
      flags.container || args[1] || "",
      flags["all-pods"] ? () => {} : printErr,
    ),
  ];
}

async function printLog(
  call: LogsCall,
  { metadata }: Pod,
  container: string,
  query: Query,
): Promise<void> {
  const { flags, server, env, printErr } = call;
  const prefix = flags.prefix || flags["all-pods"] ? `[pod/${metadata.name}/${container}] ` : "";
  try {
    const path = `/api/v1/namespaces/${metadata.namespace}/pods/${metadata.name}/log`;
    const { body } = await server.open(path, { query: { ...query, container }, accept: "*/*" });
    if (prefix === "") {
      for await (const chunk of body) env.print(chunk);
    } else {
      await printLines(body, (line) => env.print(prefix + line));
    }
  } catch (error) {
    if (!flags["ignore-errors"]) throw error;
    printErr(`error: ${(error as Error).message}\n`);
  }
}

/** Prints a stream line by line. The last line may lack a newline. */
async function printLines(
  chunks: AsyncIterable<Uint8Array>,
  print: (line: string) => void,
): Promise<void> {
  const decoder = new TextDecoder();
  let rest = "";
  for await (const chunk of chunks) {
    const text = rest + decoder.decode(chunk, { stream: true });
    rest = afterLast(text, "\n");
    for (const line of text.split("\n").slice(0, -1)) print(`${line}\n`);
  }
  if (rest !== "") print(rest);
}
