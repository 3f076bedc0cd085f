import { PowerRequest_Action as Action } from "@flotilla/rpc/node";
import { Command } from "commander";
import type { NodeToolDeps } from "./units.ts";

/** The commands that systemctl has too. A halted node is off. */
export const POWER_COMMANDS = {
  reboot: { action: Action.REBOOT, summary: "Shut down and reboot the node" },
  poweroff: { action: Action.SHUT_DOWN, summary: "Shut down and power off the node" },
  halt: { action: Action.SHUT_DOWN, summary: "Shut down and halt the node" },
};

/** Creates the reboot(8), poweroff(8) or halt(8) command. */
export function powerCommand(deps: NodeToolDeps, name: keyof typeof POWER_COMMANDS): Command {
  const { action, summary } = POWER_COMMANDS[name];
  return new Command(name).description(`${summary}.`).action(() => deps.power(action));
}

/** Creates the shutdown(8) command. It can't schedule a shutdown for later. */
export function shutdown(deps: NodeToolDeps): Command {
  return new Command("shutdown")
    .description("Shut down the node.")
    .helpOption("--help")
    .option("-r, --reboot", "Reboot the node")
    .option("-h", "Power off the node (the default)")
    .option("-P, --poweroff", "Power off the node")
    .argument("[time]", "Only now is supported", "+1")
    .action((time: string, { reboot }: { reboot?: boolean }) => {
      if (time !== "now" && time !== "+0") {
        throw new Error("This node can't schedule a shutdown. Use: shutdown now");
      }
      return deps.power(reboot ? Action.REBOOT : Action.SHUT_DOWN);
    });
}
