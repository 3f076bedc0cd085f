import { once } from "node:events";
import { readFileSync } from "node:fs";
import type { AddressInfo } from "node:net";
import type { EtcdWatchTask, KeyFiles } from "@flotilla/rpc/control/agent";
import type { FaultDeps, RunningFault } from "../agent.ts";
import { createOwnedTable } from "../nft-table.ts";
import { EtcdProxy, SOURCE_PORTS } from "./etcd-proxy.ts";

const ADDRESS = "127.0.0.1";

/**
 * Redirects the etcd connections of this node's API server through one proxy per member.
 * Established connections can't be redirected, so they are reset.
 */
export async function startEtcdWatchFault(
  { id }: Pick<FaultDeps, "id">,
  task: EtcdWatchTask,
): Promise<RunningFault> {
  const { client, ca, members } = task;
  const identity = ({ cert, key }: KeyFiles) => ({
    ca: readFileSync(ca),
    cert: readFileSync(cert),
    key: readFileSync(key),
  });

  const proxies = await Promise.all(
    members.map(async (member) => {
      if (!member.server || !client) throw new Error("the task has no etcd certificates");
      const proxy = new EtcdProxy(
        `${member.address}:${member.port}`,
        identity(member.server),
        identity(client),
      );

      proxy.server.listen(0, ADDRESS);
      await once(proxy.server, "listening");
      return { proxy, member, port: (proxy.server.address() as AddressInfo).port };
    }),
  );

  const match = ({ address, port }: (typeof members)[number]) =>
    `ip daddr ${address} tcp dport ${port} tcp sport != ${SOURCE_PORTS.first}-${SOURCE_PORTS.last}`;
  const redirects = proxies
    .map(({ member, port }) => `${match(member)} dnat ip to ${ADDRESS}:${port};`)
    .join(" ");
  const resets = members.map((member) => `${match(member)} reject with tcp reset;`).join(" ");
  const redirectChain = `chain redirects { type nat hook output priority -100; ${redirects} }`;
  const resetChain = `chain resets { type filter hook output priority 0; ${resets} }`;

  const closeProxies = () => {
    for (const { proxy } of proxies) proxy.close();
  };

  const table = `{ flags owner; ${redirectChain}; ${resetChain}; }`;
  const rules = await createOwnedTable(
    `inet flotilla-fault-${id}`,
    table,
    "/proc/self/ns/net",
  ).catch((error) => {
    closeProxies();
    throw error;
  });

  return {
    effect() {
      const stalled = proxies.reduce((sum, { proxy }) => sum + proxy.held, 0);
      return { hits: stalled, text: `etcd watches stalled: ${stalled}` };
    },
    async stop() {
      await rules.release();
      closeProxies();
    },
  };
}
