import { existsSync } from "node:fs";
import { errorMessage } from "@flotilla/base";
import { NODE_PATHS } from "@flotilla/cluster-spec";
import { Channel } from "@flotilla/rpc";
import { RuntimeServiceService as Cri } from "@flotilla/rpc/cri";
import type { CommandDeps, MachineDeps } from "./dependencies.ts";
import { removeMember } from "./etcd.ts";
import { phase } from "./output.ts";
import { isRoot, runChecks } from "./preflight.ts";

export interface ResetOptions {
  force: boolean;
  ignored: readonly string[];
}

/** Reverts `init` or `join`, with the phases of `kubeadm reset`. */
export async function reset(deps: MachineDeps, { force, ignored }: ResetOptions): Promise<void> {
  const { terminal, program, machine } = deps;
  await phase("preflight", async () => {
    if (!force) {
      terminal.warn(
        `[reset] WARNING: Changes made to this host by '${program} init' or '${program} join' will be reverted.`,
      );
      const answer = await terminal.prompt("[reset] Are you sure you want to proceed? [y/N]: ");
      if (!/^y(es)?$/i.test(answer)) {
        throw new Error("won't proceed; the user didn't answer (Y|y) in order to continue");
      }
    }

    terminal.print("[preflight] Running pre-flight checks");
    await runChecks([isRoot], ignored, terminal);
  });

  await phase("cleanup-node", () => machine.reset());
}

/** Removes this node's etcd member, if it has one, so that it no longer counts toward quorum. */
export async function leaveEtcd(
  { clock, terminal }: CommandDeps,
  getAddress: () => string | undefined,
): Promise<void> {
  if (!existsSync(`${NODE_PATHS.manifests}/etcd.yaml`)) return;
  try {
    const address = getAddress();
    if (address) await removeMember(clock, address);
  } catch (error) {
    const hint = "please manually remove this etcd member using etcdctl";
    terminal.warn(`[reset] Failed to remove etcd member: ${errorMessage(error)}, ${hint}`);
  }
}

/** Stops and removes all pod sandboxes of the runtimes with these sockets. It only warns. */
export async function removePods(
  { clock, terminal }: CommandDeps,
  sockets: readonly string[],
): Promise<void> {
  const existing = sockets.filter((socket) => existsSync(socket));
  if (existing.length > 0) terminal.print("[reset] Removing Kubernetes-managed containers");

  for (const socket of existing) {
    const runtime = new Channel(`unix://${socket}`, { clock });
    try {
      const { items } = await runtime.call(Cri.listPodSandbox, { filter: undefined });
      for (const { id: podSandboxId } of items) {
        await runtime.call(Cri.stopPodSandbox, { podSandboxId });
        await runtime.call(Cri.removePodSandbox, { podSandboxId });
      }
    } catch (error) {
      terminal.warn(`[reset] Failed to remove containers: ${errorMessage(error)}`);
    } finally {
      runtime.close();
    }
  }
}
