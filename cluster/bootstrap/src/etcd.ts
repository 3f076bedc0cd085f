import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type Clock, retry } from "@flotilla/base";
import { Channel, Code, hotPathDial, RpcError } from "@flotilla/rpc";
import { ClusterService, MaintenanceService, type Member } from "@flotilla/rpc/etcd";
import { PKI } from "./certificates.ts";

const CALL_MS = 10_000;
/** How long a new member may take to receive all data. */
const SYNC_MS = 120_000;

const peerUrl = (address: string): string => `https://${address}:2380`;

/** The certificate of this host's API server, with which it uses the store. */
export function storeCredentials(): { ca: string; cert: string; key: string } {
  const read = (name: string) => readFileSync(join(PKI, name), "utf8");
  return { ca: read("etcd/ca.crt"), cert: read("apiserver-etcd-client.crt"), key: read("apiserver-etcd-client.key") };
}

/** Connects to the member of the store at an address, with the certificate of this host's API server. */
export const storeChannel = (clock: Clock, address: string): Channel =>
  new Channel(`https://${address}:2379`, { clock, dial: hotPathDial, tls: storeCredentials() });

/** Calls the first member of the store that answers, with the certificate of this host's API server. */
async function call<T>(clock: Clock, addresses: readonly string[], work: (channel: Channel) => Promise<T>): Promise<T> {
  let failure: unknown = new Error("no control plane is known");
  for (const address of addresses) {
    const channel = storeChannel(clock, address);
    try {
      await channel.ready(CALL_MS);
      return await work(channel);
    } catch (error) {
      failure = error;
    } finally {
      channel.close();
    }
  }
  throw failure;
}

export interface StoreMember {
  name: string;
  address: string;
}

/**
 * Announces a new member. It begins as a learner, which gets all data but has no vote. So the store keeps its majority while the new
 * member starts.
 * @param others addresses of the present members
 * @returns what the new member's flag `--initial-cluster` must say
 */
export const announceMember = (clock: Clock, others: readonly string[], member: StoreMember): Promise<string> =>
  retry(clock, { timeout_ms: SYNC_MS, interval_ms: 1000, isRetriable: isBusy }, () => announce(clock, others, member));

/** The store takes one new member at a time, and none while another one is missing. */
const isBusy = (error: unknown): boolean =>
  error instanceof RpcError && (error.code === Code.FAILED_PRECONDITION || error.code === Code.UNAVAILABLE);

const announce = (clock: Clock, others: readonly string[], { name, address }: StoreMember): Promise<string> =>
  call(clock, others, async (channel) => {
    const { members: present } = await channel.call(ClusterService.memberList, { linearizable: true }, { timeout_ms: CALL_MS });
    const known = present.find(({ peerURLs }) => peerURLs.includes(peerUrl(address)));
    // A member with a name has run before. The host has lost its data since, so it can only come back as a new member.
    if (known?.name) await channel.call(ClusterService.memberRemove, { ID: known.ID }, { timeout_ms: CALL_MS });
    const request = { peerURLs: [peerUrl(address)], isLearner: true };
    const members = known?.name === "" ? present : (await channel.call(ClusterService.memberAdd, request, { timeout_ms: CALL_MS })).members;
    return initialCluster(members, { name, address });
  });

/** A member has no name before its first start. If another one joins at the same time, its id takes the place of its name, as in kubeadm. */
export const initialCluster = (members: readonly Pick<Member, "ID" | "name" | "peerURLs">[], fresh: StoreMember): string =>
  members
    .flatMap(({ ID, name, peerURLs }) =>
      peerURLs.map((url) => `${name || (url === peerUrl(fresh.address) ? fresh.name : BigInt(ID).toString(16))}=${url}`),
    )
    .join(",");

/** Gives the learner a vote as soon as it has all data. */
export const promoteMember = (clock: Clock, others: readonly string[], address: string): Promise<void> =>
  retry(clock, { timeout_ms: SYNC_MS, interval_ms: 500 }, () =>
    call(clock, others, async (channel) => {
      const { members } = await channel.call(ClusterService.memberList, { linearizable: true }, { timeout_ms: CALL_MS });
      const own = members.find(({ peerURLs }) => peerURLs.includes(peerUrl(address)));
      if (!own) throw new Error(`etcd has no member at ${address}`);
      if (own.isLearner) await channel.call(ClusterService.memberPromote, { ID: own.ID }, { timeout_ms: CALL_MS });
    }),
  );

/** Removes this host's member, unless it is the only one. The others are told, since a member that is removed can't answer any more. */
export async function removeMember(clock: Clock, address: string): Promise<void> {
  const ask = (channel: Channel) => channel.call(ClusterService.memberList, { linearizable: true }, { timeout_ms: CALL_MS });
  const { members } = await call(clock, [address], ask);
  const own = members.find(({ peerURLs }) => peerURLs.includes(peerUrl(address)));
  const others = members.filter((member) => member !== own && !member.isLearner).flatMap(({ clientURLs }) => clientURLs);
  if (!own || others.length === 0) return;
  const addresses = others.map((url) => new URL(url).hostname);
  await call(clock, addresses, (channel) => channel.call(ClusterService.memberRemove, { ID: own.ID }, { timeout_ms: CALL_MS }));
}

/** Asks the member at an address who leads, and resolves to the leader's name. */
export const storeLeader = (clock: Clock, address: string): Promise<string> =>
  call(clock, [address], async (channel) => {
    const { leader } = await channel.call(MaintenanceService.status, {}, { timeout_ms: CALL_MS });
    const { members } = await channel.call(ClusterService.memberList, { linearizable: false }, { timeout_ms: CALL_MS });
    return members.find(({ ID }) => ID === leader)?.name ?? "";
  });
