import { join } from "node:path";
import type { Context } from "@flotilla/cluster-client/context.ts";
import type { Command } from "commander";
import { flushAndExit } from "../run-and-exit.ts";
import { runLocal } from "../run-local.ts";

const COMMANDS = {
  init: "Set up this host as the first control plane node of a multi-host cluster",
  join: "Join this host to a multi-host cluster",
  certs: "Check the expiration of this host's certificates, or renew them",
  config: "List and save the images for hosts with another container runtime",
  token: "Manage bootstrap tokens",
  reset: "Revert the changes that init or join made to this host",
};

const HOSTS = "hosts";

/** Returns whether a command applies to this host itself rather than to a cluster on it. */
export const isHostCommand = (name: string | undefined): boolean =>
  name === HOSTS || (name !== undefined && Object.hasOwn(COMMANDS, name));

/**
 * Adds the multi-host commands. They share their options with the nodes' `kubeadm`, so the
 * bootstrap workspace declares and parses them.
 */
export function hostCommands(program: Command, context: Context): void {
  const add = (name: string, summary: string) =>
    program
      .command(name)
      .summary(summary)
      .helpOption(false)
      .allowUnknownOption()
      .allowExcessArguments()
      .passThroughOptions()
      .argument("[arguments...]");

  for (const [name, summary] of Object.entries(COMMANDS)) {
    add(name, summary).action(async (args: string[]) => {
      const { runHostCommand } = await import("@flotilla/bootstrap/host-commands.ts");
      await flushAndExit(await runHostCommand(context.hostEnv, [name, ...args]));
    });
  }

  add(HOSTS, "Create simulated hosts to try init and join").action(async (args: string[]) => {
    const script = join(context.hostEnv.dist, "../examples/hosts/hosts.sh");
    const { code } = await runLocal(["sh", script, ...args], { inherit: true });
    process.exitCode = code;
  });
}
