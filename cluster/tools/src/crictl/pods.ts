import { PodSandboxState, RuntimeServiceService as Runtime } from "@flotilla/rpc/cri";
import type { Command } from "commander";
import type { Session } from "./deps.ts";
import {
  addLabel,
  ago,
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
  timestamp,
  toMilliseconds,
} from "./output.ts";

const STATES = { Ready: PodSandboxState.SANDBOX_READY, NotReady: PodSandboxState.SANDBOX_NOTREADY };

function parseState(text: string): { state: PodSandboxState } {
  const [, state] =
    Object.entries(STATES).find(([name]) => name.toLowerCase() === text.toLowerCase()) ?? [];
  if (state === undefined) throw new Error("--state should be ready or notready");
  return { state };
}

interface PodsOptions extends ListOptions {
  id?: string;
  name?: string;
  namespace?: string;
  state?: { state: PodSandboxState };
  label?: Record<string, string>;
}

async function list(session: Session, options: PodsOptions): Promise<void> {
  const filter = { id: options.id ?? "", state: options.state, labelSelector: options.label ?? {} };
  const { items } = await session.call(Runtime.listPodSandbox, { filter });
  const pods = newestFirst(items).filter(
    ({ metadata }) =>
      matches(options.name, metadata?.name) && matches(options.namespace, metadata?.namespace),
  );

  printList(session, options, {
    ids: pods.map(({ id }) => id),
    response: {
      items: pods.map((pod) => ({ ...pod, state: enumName(PodSandboxState, pod.state) })),
    },
    rows: (id) => [
      ["POD ID", "CREATED", "STATE", "NAME", "NAMESPACE", "ATTEMPT", "RUNTIME"],
      ...pods.map((pod) => [
        id(pod.id),
        ago(session.clock.now() - toMilliseconds(pod.createdAt)),
        enumName(STATES, pod.state),
        pod.metadata?.name ?? "",
        pod.metadata?.namespace ?? "",
        String(pod.metadata?.attempt ?? 0),
        pod.runtimeHandler || "(default)",
      ]),
    ],
  });
}

export function addPodCommands(program: Command, session: Session): void {
  const { call, print } = session;

  const stop = async (podSandboxId: string) => {
    await call(Runtime.stopPodSandbox, { podSandboxId });
    print(`Stopped sandbox ${podSandboxId}\n`);
  };

  listCommand(program.command("pods").summary("List pods"))
    .option("--id <id>", "Filter by pod id")
    .option("--name <pattern>", "Filter by pod name regular expression pattern")
    .option("--namespace <pattern>", "Filter by pod namespace regular expression pattern")
    .option("-s, --state <state>", "Filter by pod state", parseState)
    .option("--label <key=value>", "Filter by label", addLabel)
    .action((options: PodsOptions) => list(session, options));

  program
    .command("inspectp <pod-id...>")
    .summary("Display the status of one or more pods")
    .addOption(formatOption(["json", "yaml"], "json"))
    .action(async (ids: string[], { output }: { output: Format }) => {
      for (const podSandboxId of ids) {
        const { status, info } = await call(Runtime.podSandboxStatus, {
          podSandboxId,
          verbose: true,
        });
        const readable = status && {
          ...status,
          state: enumName(PodSandboxState, status.state),
          createdAt: timestamp(status.createdAt),
        };
        print(formatStructured({ ...parseInfo(info), status: readable }, output));
      }
    });

  program
    .command("stopp <pod-id...>")
    .summary("Stop one or more running pods")
    .action(async (ids: string[]) => {
      for (const id of ids) await stop(id);
    });

  program
    .command("rmp <pod-id...>")
    .summary("Remove one or more pods")
    .option("-f, --force", "Force removal of the pod sandbox, disregarding if running")
    .action(async (ids: string[], { force }: { force?: boolean }) => {
      for (const podSandboxId of ids) {
        const { status } = await call(Runtime.podSandboxStatus, { podSandboxId, verbose: false });
        if (status?.state === STATES.Ready) {
          if (!force) {
            throw new Error(`pod sandbox "${podSandboxId}" is running, please stop it first`);
          }
          await stop(podSandboxId);
        }
        await call(Runtime.removePodSandbox, { podSandboxId });
        print(`Removed sandbox ${podSandboxId}\n`);
      }
    });
}
