import { isDeepStrictEqual } from "node:util";
import type { HttpTask } from "@flotilla/rpc/control/agent";
import type { FaultPorts, RunningFault } from "../agent.ts";
import { type HeldRules, holdRules } from "../held-rules.ts";
import { connectIn, listenIn } from "../network/sockets.ts";
import { HttpProxy } from "./proxy.ts";

/** A port of a pod whose connections are redirected to a proxy. */
interface Interception {
  proxy: HttpProxy;
  tls: HttpTask["tls"];
  rules: Promise<HeldRules>;
  /** Set when the last fault has ended. Resolves when the rules are gone. */
  closing?: Promise<void>;
}

/** By network namespace and port. The kernel redirects a connection only once, so all faults of a port must share one proxy. */
const interceptions = new Map<string, Interception>();

/** Applies a fault to the HTTP messages at a port of a pod. Several faults of one port apply in the order in which they began. */
export async function startHttpFault(ports: FaultPorts, task: HttpTask): Promise<RunningFault> {
  const fault = task.fault!;
  const key = `${task.network} ${fault.port}`;
  while (interceptions.get(key)?.closing) await interceptions.get(key)?.closing;
  const interception = interceptions.get(key) ?? intercept(ports, task);
  interceptions.set(key, interception);
  if (!isDeepStrictEqual(interception.tls, task.tls)) {
    throw new Error(`another HTTPChaos with different tls settings is active on port ${fault.port} of the pod`);
  }
  const { proxy } = interception;
  const applied = proxy.add(fault);
  const stop = async () => {
    proxy.remove(applied);
    if (!proxy.isIdle) return;
    // The rules must still be there when the connections are closed. The kernel would otherwise no longer translate their packets,
    // and clients would never hear of it.
    proxy.close();
    // If the rules could not be set, there are none to release, and the start of the fault reports why.
    const released = Promise.allSettled([interception.rules.then((rules) => rules.release())]);
    interception.closing = released.then(() => void interceptions.delete(key));
    await interception.closing;
  };
  try {
    await interception.rules;
  } catch (error) {
    await stop();
    throw error;
  }
  return {
    effect: () => ({ struck: applied.struck, text: `${fault.responses ? "responses" : "requests"} hit: ${applied.struck}` }),
    stop,
  };
}

/**
 * Leads connections to a port of a pod through a proxy, whose sockets are in the pod's network. Connections that are open already
 * can't change their way. They are reset, and clients connect again. The rules don't apply to connections from inside of the pod,
 * such as those of the proxy.
 */
function intercept({ clock, id, workDir }: FaultPorts, { network, tls, fault }: HttpTask): Interception {
  const { port } = fault!;
  const proxy = new HttpProxy(port, clock, tls, connectIn(network, workDir));
  const rules = listenIn(network, workDir, proxy.server).then((proxyPort) => {
    const lead = `chain lead { type nat hook prerouting priority -100; tcp dport ${port} redirect to :${proxyPort}; }`;
    // Packets of redirected connections have the proxy's port here.
    const close = `chain close { type filter hook input priority 0; iifname != lo tcp dport ${port} reject with tcp reset; }`;
    return holdRules(`inet flotilla-fault-${id}`, `{ flags owner; ${lead}; ${close}; }`, network, workDir);
  });
  return { proxy, tls, rules };
}
