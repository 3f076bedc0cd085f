import { isDeepStrictEqual } from "node:util";
import type { HttpTask } from "@flotilla/rpc/control/agent";
import type { FaultDeps, RunningFault } from "../agent.ts";
import { connectIn, listenIn } from "../network/sockets.ts";
import { createOwnedTable, type OwnedTable } from "../nft-table.ts";
import { HttpProxy } from "./proxy.ts";

/** A port of a pod whose connections are redirected to a proxy. */
interface Interception {
  proxy: HttpProxy;
  tls: HttpTask["tls"];
  rules: Promise<OwnedTable>;
  /** Set when the last fault was healed. Resolves when the rules are removed. */
  closing?: Promise<void>;
}

/**
 * The active interceptions, by network namespace and port. The kernel redirects a connection only
 * once, so all faults of a port must share one proxy.
 */
const interceptions = new Map<string, Interception>();

/**
 * Applies a fault to the HTTP messages on a pod's port. Faults on the same port apply in the order
 * of injection.
 */
export async function startHttpFault(deps: FaultDeps, task: HttpTask): Promise<RunningFault> {
  const { fault } = task;
  if (!fault) throw new Error("the HTTP task has no fault");

  const key = `${task.network} ${fault.port}`;
  while (interceptions.get(key)?.closing) await interceptions.get(key)?.closing;
  const interception = interceptions.get(key) ?? intercept(deps, task, fault.port);
  interceptions.set(key, interception);
  if (!isDeepStrictEqual(interception.tls, task.tls)) {
    throw new Error(
      `another HTTPChaos with different tls settings is active on port ${fault.port} of the pod`,
    );
  }

  const { proxy } = interception;
  const applied = proxy.add(fault);

  const stop = async () => {
    proxy.remove(applied);
    if (!proxy.isIdle) return;

    // Close the connections before removing the rules. Otherwise the kernel would stop translating
    // their packets, and clients would never see the close.
    proxy.close();
    // If installing the rules failed, there are none to release, and the error is thrown below.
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
    effect: () => ({
      hits: applied.hits,
      text: `${fault.responses ? "responses" : "requests"} hit: ${applied.hits}`,
    }),
    stop,
  };
}

/**
 * Redirects connections to a pod's port through a proxy whose sockets are in the pod's network
 * namespace. Established connections can't be redirected, so they are reset and clients reconnect.
 * Connections from inside the pod, such as the proxy's, are exempt.
 */
function intercept(
  { clock, id }: FaultDeps,
  { network, tls }: HttpTask,
  port: number,
): Interception {
  const proxy = new HttpProxy(port, clock, tls, connectIn(network));
  const rules = listenIn(network, proxy.server).then((proxyPort) => {
    const redirectChain = `chain redirects { type nat hook prerouting priority -100; tcp dport ${port} redirect to :${proxyPort}; }`;
    // Packets of redirected connections have the proxy's port here.
    const resetChain = `chain resets { type filter hook input priority 0; iifname != lo tcp dport ${port} reject with tcp reset; }`;
    return createOwnedTable(
      `inet flotilla-fault-${id}`,
      `{ flags owner; ${redirectChain}; ${resetChain}; }`,
      network,
    );
  });
  return { proxy, tls, rules };
}
