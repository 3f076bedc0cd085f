import { join } from "node:path";
import type { Context } from "@flotilla/cluster-client/context.ts";
import type { Command } from "commander";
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

/** Whether a command applies to this host itself rather than to a cluster on it. */
export const isHostCommand = (name: string | undefined): boolean =>
  name === HOSTS || (name !== undefined && Object.hasOwn(COMMANDS, name));

/** Adds the multi-host commands. They delegate to a separate binary, which parses their options. */
export function hostCommands(program: Command, context: Context): void {
  const add = (name: string, summary: string, argv: readonly string[]) =>
    program
      .command(name)
      .summary(summary)
      .helpOption(false)
      .allowUnknownOption()
      .allowExcessArguments()
      .passThroughOptions()
      .argument("[arguments...]")
      .action(async (args: string[]) => {
        const { code } = await runLocal([...argv, ...args], true);
        process.exitCode = code;
      });
  const { dist } = context.hostEnv;
  for (const [name, summary] of Object.entries(COMMANDS)) {
    add(name, summary, [process.execPath, join(dist, "bootstrap.mjs"), name]);
  }
  add(HOSTS, "Create simulated hosts to try init and join", [
    "sh",
    join(dist, "../examples/hosts/hosts.sh"),
  ]);
}
