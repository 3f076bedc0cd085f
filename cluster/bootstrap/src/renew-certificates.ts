import { RESTART_NOTE } from "@flotilla/cluster-spec/certificates/index.ts";
import { callAgent } from "@flotilla/control/nodes.ts";
import { Channel } from "@flotilla/rpc";
import { LifecycleAction } from "@flotilla/rpc/control";
import { NodeAgentService } from "@flotilla/rpc/node";
import { AGENT_SOCKET } from "./agent-port.ts";
import { renew } from "./certs.ts";
import type { HostDeps } from "./dependencies.ts";

/** Control plane components that load certificates only at startup. */
const COMPONENTS = [
  "etcd",
  "kube-apiserver",
  "kube-controller-manager",
  "kube-scheduler",
  "kubelet",
];

/**
 * Renews one certificate or all, as `kubeadm certs renew` does.
 * @param restart whether to restart the components that use them
 */
export async function renewCertificates(
  deps: HostDeps,
  name: string,
  restart: boolean,
): Promise<void> {
  renew(deps, name);
  const { terminal } = deps;
  if (restart) {
    const agent = new Channel(`unix://${AGENT_SOCKET}`, { clock: deps.clock });
    for (const value of COMPONENTS) {
      const request = {
        action: LifecycleAction.RESTART,
        target: { $case: "component", value } as const,
      };
      const { processes } = await callAgent(agent, NodeAgentService.signal, request, {
        unreachable: "this host's agent is not running",
      });
      terminal.print(
        `[certs] Restarting ${value}: ${processes.map(({ pid }) => pid).join(", ") || "not running"}`,
      );
    }
    agent.close();
  } else if (name === "all") {
    terminal.print(`\n${RESTART_NOTE}`);
  }
}
