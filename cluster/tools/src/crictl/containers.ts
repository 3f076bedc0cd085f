import { parseDuration, sleep } from "@flotilla/base";
import {
  type Container,
  ContainerState,
  type ContainerStatus,
  RuntimeServiceService as Runtime,
} from "@flotilla/rpc/cri";
import type { Command } from "commander";
import type { Session } from "./deps.ts";
import {
  addLabel,
  ago,
  columns,
  enumName,
  type Format,
  formatOption,
  formatStructured,
  type ListOptions,
  listCommand,
  matches,
  newestFirst,
  parseInfo,
  printList,
  shortId,
  size,
  timestamp,
  toMilliseconds,
} from "./output.ts";

const STATES = {
  created: ContainerState.CONTAINER_CREATED,
  running: ContainerState.CONTAINER_RUNNING,
  exited: ContainerState.CONTAINER_EXITED,
  unknown: ContainerState.CONTAINER_UNKNOWN,
};
/** The time between the two samples from which `stats` computes the CPU usage. */
const SAMPLE_MS = 1000;

const podName = ({ labels }: Container): string => labels["io.kubernetes.pod.name"] ?? "unknown";
const namespace = ({ labels }: Container): string =>
  labels["io.kubernetes.pod.namespace"] ?? "unknown";

interface PsOptions extends ListOptions {
  all?: boolean;
  id?: string;
  pod?: string;
  name?: string;
  namespace?: string;
  state?: keyof typeof STATES;
  label?: Record<string, string>;
  latest?: boolean;
}

async function ps(session: Session, options: PsOptions): Promise<void> {
  const stateName = options.state ?? (options.all || options.latest ? undefined : "running");
  const state = stateName && { state: STATES[stateName] };
  const filter = {
    id: options.id ?? "",
    podSandboxId: options.pod ?? "",
    labelSelector: options.label ?? {},
    state,
  };

  const response = await session.call(Runtime.listContainers, { filter });
  const containers = newestFirst(response.containers)
    .filter(
      (each) =>
        matches(options.name, each.metadata?.name) && matches(options.namespace, namespace(each)),
    )
    .slice(0, options.latest ? 1 : undefined);

  printList(session, options, {
    ids: containers.map(({ id }) => id),
    response: {
      containers: containers.map((each) => ({
        ...each,
        state: enumName(ContainerState, each.state),
      })),
    },
    rows: (id) => [
      ["CONTAINER", "IMAGE", "CREATED", "STATE", "NAME", "ATTEMPT", "POD ID", "POD", "NAMESPACE"],
      ...containers.map((each) => [
        id(each.id),
        (each.image?.image ?? "").replace(/^sha256:.*/, id),
        ago(session.clock.now() - toMilliseconds(each.createdAt)),
        enumName(STATES, each.state).replace(/^./, (first) => first.toUpperCase()),
        each.metadata?.name ?? "",
        String(each.metadata?.attempt ?? 0),
        id(each.podSandboxId),
        podName(each),
        namespace(each),
      ]),
    ],
  });
}

async function fetchStatus(
  { call }: Session,
  containerId: string,
  { verbose = false } = {},
): Promise<{ status: ContainerStatus; info: object }> {
  const { status, info } = await call(Runtime.containerStatus, { containerId, verbose });
  if (!status) throw new Error(`the runtime has returned no status for container "${containerId}"`);
  return { status, info: parseInfo(info) };
}

async function inspect(session: Session, id: string, format: Format): Promise<void> {
  const { status, info } = await fetchStatus(session, id, { verbose: true });
  const readable = {
    ...status,
    state: enumName(ContainerState, status.state),
    createdAt: timestamp(status.createdAt),
    startedAt: timestamp(status.startedAt),
    finishedAt: timestamp(status.finishedAt),
  };
  session.print(formatStructured({ ...info, status: readable }, format));
}

interface LogsOptions {
  follow?: boolean;
  previous?: boolean;
  timestamps?: boolean;
  tail: string;
  since?: string;
}

async function logs(
  session: Session,
  id: string,
  { follow = false, previous, timestamps = false, tail, since }: LogsOptions,
) {
  const { clock } = session;

  if (!/^-?\d+$/.test(tail)) throw new Error(`invalid value "${tail}" for flag --tail`);
  const sinceMs =
    since === undefined
      ? 0
      : clock.now() - (parseDuration(since) ?? clock.now() - Date.parse(since));
  if (Number.isNaN(sinceMs)) throw new Error(`invalid value "${since}" for flag --since`);

  const { status } = await fetchStatus(session, id);
  const attempt = status.metadata?.attempt ?? 0;
  if (previous && attempt === 0) {
    throw new Error(`previous terminated container ${status.metadata?.name} not found`);
  }
  const path = previous
    ? status.logPath.replace(/\d+\.log$/, `${attempt - 1}.log`)
    : status.logPath;

  await session.streamLog(
    path,
    { follow, timestamps, sinceMs, ...(Number(tail) >= 0 && { tailLines: Number(tail) }) },
    {
      clock,
      running: async () =>
        !previous && (await fetchStatus(session, id)).status.state === STATES.running,
      write: async (data) => session.print(data),
    },
  );
}

async function stats({ call, clock, print }: Session, id = ""): Promise<void> {
  const sample = async () =>
    (
      await call(Runtime.listContainerStats, {
        filter: { id, podSandboxId: "", labelSelector: {} },
      })
    ).stats;

  const before = new Map((await sample()).map(({ attributes, cpu }) => [attributes?.id, cpu]));
  await sleep(clock, SAMPLE_MS);

  const rows: string[][] = [];
  for (const { attributes, cpu, memory, writableLayer } of await sample()) {
    const earlier = before.get(attributes?.id);
    if (!attributes || !cpu?.usageCoreNanoSeconds || !earlier?.usageCoreNanoSeconds) continue;

    const usedNs = cpu.usageCoreNanoSeconds.value - earlier.usageCoreNanoSeconds.value;
    const elapsedNs = Number(BigInt(cpu.timestamp) - BigInt(earlier.timestamp));
    rows.push([
      shortId(attributes.id),
      attributes.metadata?.name ?? "",
      (elapsedNs > 0 ? (100 * usedNs) / elapsedNs : 0).toFixed(2),
      size(memory?.workingSetBytes?.value ?? 0, 4),
      size(writableLayer?.usedBytes?.value ?? 0, 4),
      String(writableLayer?.inodesUsed?.value ?? 0),
    ]);
  }

  print(columns([["CONTAINER", "NAME", "CPU %", "MEM", "DISK", "INODES"], ...rows]));
}

async function remove(session: Session, containerId: string, force = false): Promise<void> {
  if ((await fetchStatus(session, containerId)).status.state === STATES.running) {
    if (!force) throw new Error(`container "${containerId}" is running, please stop it first`);
    await session.call(Runtime.stopContainer, { containerId, timeout: 0 });
  }
  await session.call(Runtime.removeContainer, { containerId });
  session.print(`${containerId}\n`);
}

export function addContainerCommands(program: Command, session: Session): void {
  const { call, print } = session;

  listCommand(program.command("ps").summary("List containers"))
    .option("-a, --all", "Show all containers")
    .option("--id <id>", "Filter by container id")
    .option("-p, --pod <id>", "Filter by pod id")
    .option("--name <pattern>", "Filter by container name regular expression pattern")
    .option("--namespace <pattern>", "Filter by pod namespace regular expression pattern")
    .option("-s, --state <state>", "Filter by container state", stateName)
    .option("--label <key=value>", "Filter by label", addLabel)
    .option("-l, --latest", "Show the most recently created container (includes all states)")
    .action((options: PsOptions) => ps(session, options));

  program
    .command("inspect <container-id...>")
    .summary("Display the status of one or more containers")
    .addOption(formatOption(["json", "yaml"], "json"))
    .action(async (ids: string[], { output }: { output: Format }) => {
      for (const id of ids) await inspect(session, id, output);
    });

  program
    .command("logs <container-id>")
    .summary("Fetch the logs of a container")
    .option("-f, --follow", "Follow log output")
    .option("-p, --previous", "Print the logs for the previous instance of the container")
    .option("-t, --timestamps", "Show timestamps")
    .option("--tail <lines>", "Number of lines to show from the end of the logs", "-1")
    .option(
      "--since <time>",
      "Show logs since a timestamp (2013-01-02T13:23:37Z) or a duration (42m)",
    )
    .action((id: string, options: LogsOptions) => logs(session, id, options));

  program
    .command("exec <container-id> <command...>")
    .summary("Run a command in a running container")
    .option("-i, --interactive", "Keep STDIN open")
    .option("-t, --tty", "Allocate a pseudo-TTY")
    .passThroughOptions()
    .action(
      async (containerId: string, words: string[], { interactive: stdin = false, tty = false }) => {
        const cmd = words[0] === "--" ? words.slice(1) : words;
        const { url } = await call(Runtime.exec, {
          containerId,
          cmd,
          stdin,
          tty,
          stdout: true,
          stderr: !tty,
        });
        await session.stream(url, { stdin, tty });
      },
    );

  program
    .command("stats [container-id]")
    .summary("List container(s) resource usage statistics")
    .action((id: string | undefined) => stats(session, id));

  program
    .command("stop <container-id...>")
    .summary("Stop one or more running containers")
    .option(
      "-t, --timeout <seconds>",
      "Seconds to wait to kill the container after a graceful stop is requested",
      "0",
    )
    .action(async (ids: string[], { timeout }: { timeout: string }) => {
      if (!/^\d+$/.test(timeout)) throw new Error(`invalid value "${timeout}" for flag --timeout`);
      for (const containerId of ids) {
        await call(Runtime.stopContainer, { containerId, timeout: Number(timeout) });
        print(`${containerId}\n`);
      }
    });

  program
    .command("rm <container-id...>")
    .summary("Remove one or more containers")
    .option("-f, --force", "Force removal of the container, disregarding if running")
    .action(async (ids: string[], { force }: { force?: boolean }) => {
      for (const id of ids) await remove(session, id, force);
    });
}

/** Parses the value of --state, which is case-insensitive. */
function stateName(text: string): string {
  if (!Object.hasOwn(STATES, text.toLowerCase())) {
    throw new Error("--state should be one of created, running, exited or unknown");
  }
  return text.toLowerCase();
}
