import { requireNodeFormat } from "@flotilla/process/state-format.ts";
import { Argument, Command } from "commander";
import { CERTIFICATE_NAMES, checkExpiration } from "./certs.ts";
import { ADMIN, addNodeCommands } from "./commands.ts";
import type { HostDeps, MachineDeps } from "./dependencies.ts";
import { onHost } from "./host-machine.ts";
import { printImages, saveImages } from "./image-archive.ts";
import { hostLayout } from "./layout.ts";
import { printPodNetwork } from "./pod-network.ts";
import { renewCertificates } from "./renew-certificates.ts";
import { runCommand } from "./run-command.ts";
import { createCommandDeps } from "./system-deps.ts";

interface HostSettings {
  /** The command that the user typed. */
  command: string;
  /** The directory with the bundles. */
  dist: string;
  /** The value of PATH. */
  path: string;
}

/** Runs a command such as `flotilla init`, and resolves to its exit code. */
export function runHostCommand(
  { command, dist, path }: HostSettings,
  argv: readonly string[],
): Promise<number> {
  const deps = { ...createCommandDeps(command), dist, path: `${path}:/usr/sbin:/sbin` };
  return runCommand(hostCommands(deps), argv, deps.terminal);
}

/** Creates the commands that turn hosts into nodes of a cluster. */
export function hostCommands(hostDeps: HostDeps): Command {
  const deps = onHost(hostDeps);
  const program = new Command(deps.program);
  addNodeCommands(program, deps);
  configCommands(program, deps);
  certsCommands(program, deps);

  return program.hook("preAction", (_, command) => {
    // `reset` removes a node of any format, because the ownership record lists what to remove.
    if (command.name() !== "reset") requireNodeFormat(hostLayout("").nodeFile);
  });
}

function configCommands(program: Command, deps: HostDeps & MachineDeps): void {
  const config = program
    .command("config")
    .description("Manage images and manifests for use with kubeadm.");
  const images = config
    .command("images")
    .description(
      "Manage the images of the cluster's own pods, for hosts with another container runtime.",
    );
  images
    .command("list")
    .description("Print a list of these images.")
    .action(() => printImages(deps));
  images
    .command("save <file>")
    .description("Write these images to an archive, for 'ctr --namespace k8s.io images import'.")
    .action((file: string) => saveImages(deps, file));
  config
    .command("pod-network")
    .description(
      "Print the manifest of Flotilla's pod network, for 'kubectl apply -f -' in a cluster that kubeadm created.",
    )
    .option("--kubeconfig <file>", "the kubeconfig file to use when talking to the cluster", ADMIN)
    .action(({ kubeconfig }) => printPodNetwork(deps, kubeconfig));
}

function certsCommands(program: Command, deps: HostDeps): void {
  const certs = program
    .command("certs")
    .description("Commands related to handling Kubernetes certificates.");
  certs
    .command("check-expiration")
    .description("Check certificates expiration for this host.")
    .action(() => checkExpiration(deps));
  certs
    .command("renew")
    .addArgument(
      new Argument("<certificate>", "which certificate to renew").choices([
        "all",
        ...CERTIFICATE_NAMES,
      ]),
    )
    .description(
      "Renew certificates of a control plane, which its own CAs sign. Components that use them must be restarted.",
    )
    .option(
      "--restart",
      "restart kube-apiserver, kube-controller-manager, kube-scheduler, etcd and the kubelet afterwards",
    )
    .action((name: string, { restart = false }) => renewCertificates(deps, name, restart));
}
