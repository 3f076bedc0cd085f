import { createShell, Input, KUBECONFIG } from "@flotilla/shell";
import { hostDeps } from "../dashboard/control/host.ts";
import { hostSystem, loginOn } from "../terminal/host.ts";
import { kubeconfigFor } from "../terminal/kubeconfig.ts";
import { StartedPlayground } from "./started-playground.ts";

/** A command's timeout, in simulated time. */
const TIMEOUT_MS = 5 * 60_000;

/** A shell command, and the namespace that its kubectl uses. */
export interface CommandRequest {
  readonly command: string;
  readonly namespace: string;
}
export interface CommandOutput {
  /** Combined stdout and stderr. */
  readonly output: string;
  readonly code: number;
}

/** Runs shell commands one at a time against a playground cluster. */
export class CommandCluster {
  private readonly started: StartedPlayground;

  private constructor(started: StartedPlayground) {
    this.started = started;
  }

  static async start(): Promise<CommandCluster> {
    return new CommandCluster(await StartedPlayground.start(1));
  }

  async run({ command, namespace }: CommandRequest): Promise<CommandOutput> {
    const { playground } = this.started;
    const files = playground.home;
    files.write(KUBECONFIG, kubeconfigFor(files, namespace));
    let output = "";
    const both = { write: (text: string) => void (output += text) };
    const shell = loginOn(hostSystem(hostDeps(playground)), {
      input: Input.of(""),
      output: both,
      errors: both,
    });
    const code = await this.started.until(
      shell.run(() => createShell(shell, "sh").main(command)),
      TIMEOUT_MS,
    );
    if (code === undefined) shell.kill(1);
    return { output, code: code ?? Number.NaN };
  }
}
