import type { Pod, Service } from "@flotilla/api";
import { type Call, command } from "../command.ts";
import type { Forwarding } from "../environment.ts";
import { CommandError, usageError } from "../errors.ts";
import { duration } from "../flags/flag.ts";
import { findPods, namedObject } from "../pods/find.ts";
import { type PortPair, portsOfPod, portsOfService } from "../pods/forwarded-ports.ts";

const FLAGS = { "pod-running-timeout": duration("How long to wait for a pod.", 60_000) };

export const portForward = command({
  name: "port-forward",
  summary: "Forward local ports to a pod",
  usage: "TYPE/NAME [options] [LOCAL_PORT:]REMOTE_PORT [...[LOCAL_PORT_N:]REMOTE_PORT_N]",
  examples: [
    ["kubectl port-forward pod/web-1 8080:80", "Forward local port 8080 to port 80 of the pod"],
    [
      "kubectl port-forward service/web :http",
      "Forward a random local port to the service's port named http",
    ],
  ],
  flags: FLAGS,
  async run(call) {
    const { args, env, flags, path } = call;
    const [name = "", ...requested] = args;
    if (requested.length === 0) {
      throw usageError(path, "TYPE/NAME and list of ports are required for port-forward");
    }
    const found = await namedObject(call, name);
    const [pod] = await findPods(call, found, flags["pod-running-timeout"], "attach to");
    const ports =
      found.kind.kind === "Service"
        ? portsOfService(requested, found.object as Service, pod)
        : portsOfPod(requested, pod);
    const phase = pod.status?.phase;
    if (phase !== "Running") {
      throw new CommandError(
        `unable to forward port because pod is not running. Current status=${phase}`,
      );
    }
    if (!env.forward) throw new CommandError("this kubectl can't open ports on your computer");
    await forward(call, env.forward.bind(env), pod, ports);
  },
});

/**
 * Forwards ports until the command is interrupted.
 * @throws CommandError if the connection to the pod is lost
 */
async function forward(
  { env, print, printErr }: Call,
  listen: NonNullable<Call["env"]["forward"]>,
  pod: Pod,
  ports: readonly PortPair[],
): Promise<void> {
  const open: Forwarding[] = [];

  const finished = new Promise<void>((resolve, reject) => {
    const lost = () => reject(new CommandError("lost connection to pod"));
    for (const { local, remote } of ports) {
      try {
        const logConnection = () => print(`Handling connection for ${forwarding.port}\n`);
        const forwarding = listen(pod, {
          local,
          remote,
          onConnection: logConnection,
          onLost: lost,
        });
        open.push(forwarding);
        for (const address of ["127.0.0.1", "[::1]"]) {
          print(`Forwarding from ${address}:${forwarding.port} -> ${remote}\n`);
        }
      } catch (error) {
        printErr(`Unable to listen on port ${local}: ${(error as Error).message}\n`);
      }
    }

    env.signal.addEventListener("abort", () => resolve());
    if (env.signal.aborted) resolve();
  });

  try {
    const shown = ports.map(({ local, remote }) => `{${local} ${remote}}`).join(" ");
    if (open.length === 0) {
      throw new CommandError(`unable to listen on any of the requested ports: [${shown}]`);
    }
    await finished;
  } finally {
    for (const forwarding of open) forwarding.close();
  }
}
