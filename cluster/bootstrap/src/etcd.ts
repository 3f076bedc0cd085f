import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type Clock, retry } from "@flotilla/base";
import { Channel, Code, hotPathDial, RpcError } from "@flotilla/rpc";
import { ClusterService, MaintenanceService, type Member } from "@flotilla/rpc/etcd";
import { PKI } from "./certificates.ts";

const CALL_TIMEOUT_MS = 10_000;
/** Timeout for a new member to catch up. */
const SYNC_TIMEOUT_MS = 120_000;

const peerUrl = (address: string): string => `https://${address}:2380`;

/** Returns the etcd client credentials of this host's API server. */
export function etcdCredentials(): { ca: string; cert: string; key: string } {
  const read = (name: string) => readFileSync(join(PKI, name), "utf8");
  return {
    ca: read("etcd/ca.crt"),
    cert: read("apiserver-etcd-client.crt"),
    key: read("apiserver-etcd-client.key"),
  };
}

/** Connects to the etcd member at an address, with the API server's client certificate. */
export const etcdChannel = (clock: Clock, address: string): Channel =>
  new Channel(`https://${address}:2379`, { clock, dial: hotPathDial, tls: etcdCredentials() });

/** Runs `fn` against each etcd member in order until it succeeds. */
async function call<T>(
  clock: Clock,
  addresses: readonly string[],
  fn: (channel: Channel) => Promise<T>,
): Promise<T> {
  let failure: unknown = new Error("no control plane is known");
  for (const address of addresses) {
    const channel = etcdChannel(clock, address);
    try {
      await channel.ready(CALL_TIMEOUT_MS);
      return await fn(channel);
    } catch (error) {
      failure = error;
    } finally {
      channel.close();
    }
  }
  throw failure;
}

export interface EtcdMember {
  name: string;
  address: string;
}

/**
 * Adds a member as a learner, which replicates the log but doesn't vote, so etcd keeps quorum while
 * it starts.
 * @param others addresses of the current members
 * @returns the new member's `--initial-cluster`
 */
export const addLearner = (
  clock: Clock,
  others: readonly string[],
  member: EtcdMember,
): Promise<string> =>
  retry(clock, { timeoutMs: SYNC_TIMEOUT_MS, intervalMs: 1000, isRetriable: isBusy }, () =>
    tryAddLearner(clock, others, member),
  );

/**
 * Returns whether etcd has refused a membership change only for now. etcd accepts one new member at
 * a time, and none while a member is down.
 */
const isBusy = (error: unknown): boolean =>
  error instanceof RpcError &&
  (error.code === Code.FAILED_PRECONDITION || error.code === Code.UNAVAILABLE);

const tryAddLearner = (
  clock: Clock,
  others: readonly string[],
  { name, address }: EtcdMember,
): Promise<string> =>
  call(clock, others, async (channel) => {
    const { members: current } = await channel.call(
      ClusterService.memberList,
      { linearizable: true },
      { timeoutMs: CALL_TIMEOUT_MS },
    );
    const known = current.find(({ peerURLs }) => peerURLs.includes(peerUrl(address)));
    // A named member has run before. Its host has since lost the data, so it can only rejoin as a
    // new member.
    if (known?.name) {
      await channel.call(
        ClusterService.memberRemove,
        { ID: known.ID },
        { timeoutMs: CALL_TIMEOUT_MS },
      );
    }
    const request = { peerURLs: [peerUrl(address)], isLearner: true };
    const members =
      known?.name === ""
        ? current
        : (await channel.call(ClusterService.memberAdd, request, { timeoutMs: CALL_TIMEOUT_MS }))
            .members;
    return initialCluster(members, { name, address });
  });

/**
 * Returns the value of --initial-cluster for a new member. A member has no name before its first
 * start. If another one joins concurrently, its ID is used as its name, as in kubeadm.
 */
export const initialCluster = (
  members: readonly Pick<Member, "ID" | "name" | "peerURLs">[],
  newMember: EtcdMember,
): string =>
  members
    .flatMap(({ ID, name, peerURLs }) =>
      peerURLs.map(
        (url) =>
          `${name || (url === peerUrl(newMember.address) ? newMember.name : BigInt(ID).toString(16))}=${url}`,
      ),
    )
    .join(",");

/** Promotes the learner to a voting member once it has caught up. */
export const promoteMember = (
  clock: Clock,
  others: readonly string[],
  address: string,
): Promise<void> =>
  retry(clock, { timeoutMs: SYNC_TIMEOUT_MS, intervalMs: 500 }, () =>
    call(clock, others, async (channel) => {
      const { members } = await channel.call(
        ClusterService.memberList,
        { linearizable: true },
        { timeoutMs: CALL_TIMEOUT_MS },
      );
      const self = members.find(({ peerURLs }) => peerURLs.includes(peerUrl(address)));
      if (!self) throw new Error(`etcd has no member at ${address}`);
      if (self.isLearner) {
        await channel.call(
          ClusterService.memberPromote,
          { ID: self.ID },
          { timeoutMs: CALL_TIMEOUT_MS },
        );
      }
    }),
  );

/**
 * Removes this host's member, unless it is the only one. The request goes to the other members,
 * since a removed member can't respond.
 */
export async function removeMember(clock: Clock, address: string): Promise<void> {
  const listMembers = (channel: Channel) =>
    channel.call(ClusterService.memberList, { linearizable: true }, { timeoutMs: CALL_TIMEOUT_MS });
  const { members } = await call(clock, [address], listMembers);
  const self = members.find(({ peerURLs }) => peerURLs.includes(peerUrl(address)));
  const others = members
    .filter((member) => member !== self && !member.isLearner)
    .flatMap(({ clientURLs }) => clientURLs);
  if (!self || others.length === 0) return;
  const addresses = others.map((url) => new URL(url).hostname);
  await call(clock, addresses, (channel) =>
    channel.call(ClusterService.memberRemove, { ID: self.ID }, { timeoutMs: CALL_TIMEOUT_MS }),
  );
}

/** Resolves to the name of the etcd leader, according to the member at an address. */
export const etcdLeader = (clock: Clock, address: string): Promise<string> =>
  call(clock, [address], async (channel) => {
    const { leader } = await channel.call(
      MaintenanceService.status,
      {},
      { timeoutMs: CALL_TIMEOUT_MS },
    );
    const { members } = await channel.call(
      ClusterService.memberList,
      { linearizable: false },
      { timeoutMs: CALL_TIMEOUT_MS },
    );
    return members.find(({ ID }) => ID === leader)?.name ?? "";
  });
