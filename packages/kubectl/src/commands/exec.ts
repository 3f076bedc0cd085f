import { command } from "../command.ts";
import { CommandError, usageError } from "../errors.ts";
import { bool, duration, text } from "../flags/flag.ts";
import { resolveContainer } from "../pods/containers.ts";
import { findPods, namedObject } from "../pods/find.ts";
import { runRemote } from "../pods/remote-command.ts";

export const exec = command({
  name: "exec",
  summary: "Execute a command in a container",
  usage: "(POD | TYPE/NAME) [-c CONTAINER] [flags] -- COMMAND [args...]",
  examples: [
    ["kubectl exec web-1 -- date", "A command in a pod"],
    ["kubectl exec -i deployment/web -- sh", "A shell in one of its pods, with your input"],
  ],
  flags: {
    container: text("The container.", "c"),
    "pod-running-timeout": duration("How long to wait for a pod.", 60_000),
    quiet: bool("Only print output from the remote session.", "q"),
    stdin: bool("Pass stdin to the container.", "i"),
    tty: bool("Allocate a TTY.", "t"),
  },
  async run(call) {
    const { args, dash, flags, path } = call;
    if (dash < 0 && args.length > 1) {
      throw usageError(
        path,
        "exec [POD] [COMMAND] is not supported anymore. Use exec [POD] -- [COMMAND] instead",
      );
    }
    const argv = dash < 0 ? [] : args.slice(dash);
    const [name] = args;
    if (name === undefined || dash === 0) {
      throw new CommandError("pod, type/name or --filename must be specified");
    }
    if (argv.length === 0) {
      throw new CommandError("you must specify at least one command for the container");
    }

    const found = await namedObject(call, name);
    const [pod] = await findPods(call, found, flags["pod-running-timeout"], "attach to");
    const { metadata, status } = pod;
    if (status?.phase === "Succeeded" || status?.phase === "Failed") {
      throw new CommandError(
        `cannot exec into a container in a completed pod; current phase is ${status.phase}`,
      );
    }

    const container = resolveContainer(
      pod,
      flags.container,
      flags.quiet ? () => {} : call.printErr,
    );
    await runRemote(call, {
      path: `/api/v1/namespaces/${metadata.namespace}/pods/${metadata.name}/exec`,
      query: { container, tty: flags.tty || undefined },
      command: argv,
      stdin: flags.stdin,
    });
  },
});
