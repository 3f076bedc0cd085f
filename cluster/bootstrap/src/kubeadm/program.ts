import { joinHostPort } from "@flotilla/base";
import type { KubeadmNode } from "@flotilla/cluster-spec";
import { systemFiles } from "@flotilla/cluster-spec/certificates/index.ts";
import { Command } from "commander";
import { addNodeCommands } from "../commands.ts";
import { API_PORT } from "../control-plane.ts";
import type { CommandDeps } from "../dependencies.ts";
import { createBlankMachine } from "./blank-machine.ts";
import { addCredentialCommands } from "./credential-commands.ts";
import { addVersionCommands } from "./version-commands.ts";

const FOR_BLANK_NODES = ["init", "join", "reset"];

/** Returns the commands of kubeadm on a node of `flotilla up` or Docker Compose. */
export function createKubeadm(deps: CommandDeps, node: KubeadmNode): Command {
  const { spec } = node;
  const program = new Command("kubeadm").description(
    "Bootstrap a Kubernetes cluster, and manage this node's certificates.",
  );

  const machine = createBlankMachine(deps, node);
  addNodeCommands(program, { ...deps, machine });
  program
    .command("config")
    .description("Manage the configuration for a kubeadm cluster.")
    .command("print")
    .description("Print a configuration.")
    .command("init-defaults")
    .description("Print the default configuration, which can be used for 'kubeadm init --config'.")
    .action(async () => {
      const { formatInitDefaults } = await import("../init-config.ts");
      deps.terminal.print(formatInitDefaults(machine.given!));
    });
  addVersionCommands(program, deps, node);
  addCredentialCommands(program, {
    ...systemFiles,
    clusterName: spec.name,
    server: `https://${joinHostPort(spec.loadBalancer, API_PORT)}`,
    issueEnv: { nowMs: deps.clock.now(), random: deps.random },
    print: (text) => text && deps.terminal.print(text.replace(/\n$/, "")),
  });

  return program.hook("preAction", (_, command) => {
    if (spec.blank || !FOR_BLANK_NODES.includes(command.name())) return;

    if (/^phase (certs|kubeconfig)\b/.test(command.args.join(" "))) {
      throw new Error(
        "this phase is not supported here. To repair credentials, use 'kubeadm certs renew NAME', or 'kubeadm kubeconfig user --client-name USER > FILE'",
      );
    }
    throw new Error(
      `Flotilla has set up this node, and would undo 'kubeadm ${command.name()}'. To build a cluster with kubeadm, create nodes with: flotilla up --blank`,
    );
  });
}
