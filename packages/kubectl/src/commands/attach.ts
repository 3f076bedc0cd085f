import { type Call, command } from "../command.ts";
import { CommandError } from "../errors.ts";
import { bool, duration, text } from "../flags/flag.ts";
import { resolveContainer } from "../pods/containers.ts";
import { parseDetachKeys } from "../pods/detach-keys.ts";
import { findPods, namedObject } from "../pods/find.ts";
import { runRemote } from "../pods/remote-command.ts";

const WARNING =
  "All commands and output from this session will be recorded in container logs, including credentials and sensitive information passed through the command prompt.\nIf you don't see a command prompt, try pressing enter.\n";

const FLAGS = {
  container: text("The container.", "c"),
  "detach-keys": text(
    "The key sequence for detaching from the container.",
    undefined,
    "ctrl-p,ctrl-q",
  ),
  "pod-running-timeout": duration("How long to wait for a pod.", 60_000),
  quiet: bool("Only print output from the remote session.", "q"),
  stdin: bool("Pass stdin to the container.", "i"),
  tty: bool("Stdin is a TTY.", "t"),
};

export const attach = command({
  name: "attach",
  summary: "Attach to a running container",
  usage: "(POD | TYPE/NAME) -c CONTAINER",
  examples: [
    ["kubectl attach web-1", "Stream the container's output"],
    ["kubectl attach shell -it", "The terminal of a pod that was made with kubectl run -it"],
  ],
  flags: FLAGS,
  async run(call) {
    const { args, env, flags, path, print, printErr } = call;
    check(call);

    const found = await namedObject(call, args.join("/"));
    const [pod] = await findPods(call, found, flags["pod-running-timeout"], "attach to");
    const { metadata, status, spec } = pod;
    if (status?.phase === "Succeeded" || status?.phase === "Failed") {
      throw new CommandError(
        `cannot attach a container in a completed pod; current phase is ${status.phase}`,
      );
    }

    const name = containerNamed(() =>
      resolveContainer(pod, flags.container, flags.quiet ? () => {} : printErr),
    );
    const isEphemeral =
      spec.ephemeralContainers?.some((container) => container.name === name) ?? false;
    const all = [
      ...spec.containers,
      ...(spec.initContainers ?? []),
      ...(spec.ephemeralContainers ?? []),
    ];
    const hasTerminal = all.find((container) => container.name === name)?.tty ?? false;

    if (flags.tty && !hasTerminal && !flags.quiet) {
      printErr(`error: Unable to use a TTY - container ${name} did not allocate one\n`);
    }
    const useTty = flags.stdin && hasTerminal && env.terminal !== undefined;
    if (flags.stdin && hasTerminal && !useTty && !flags.quiet) {
      printErr("Unable to use a TTY - input is not a terminal or the right kind of file\n");
    }
    if (!flags.quiet) printErr(WARNING);

    await runRemote(call, {
      path: `/api/v1/namespaces/${metadata.namespace}/pods/${metadata.name}/attach`,
      query: { container: name, tty: useTty || undefined },
      command: [],
      stdin: flags.stdin,
      detachKeys: parseDetachKeys(flags["detach-keys"]),
    });
    if (!useTty || flags.quiet) return;

    const again = `'${path} ${metadata.name} -c ${name} -n ${metadata.namespace} -i -t'`;
    const ended = "the ephemeral container will not be restarted but may be reattached using";
    print(
      isEphemeral
        ? `Session ended, ${ended} ${again} if it is still running\n`
        : `Session ended, resume using ${again} command\n`,
    );
  },
});

/** @throws CommandError */
function check({ args, flags }: Call<typeof FLAGS>): void {
  if (args.length === 0) throw new CommandError("at least 1 argument is required for attach");
  if (args.length > 2) {
    throw new CommandError(
      `expected POD, TYPE/NAME, or TYPE NAME, (at most 2 arguments) saw ${args.length}: [${args.join(" ")}]`,
    );
  }
  if (flags["pod-running-timeout"] <= 0) {
    throw new CommandError("--pod-running-timeout must be higher than zero");
  }
}

function containerNamed(find: () => string): string {
  try {
    return find();
  } catch (error) {
    throw new CommandError(`cannot attach to the container: ${(error as Error).message}`, 1, {
      cause: error,
    });
  }
}
