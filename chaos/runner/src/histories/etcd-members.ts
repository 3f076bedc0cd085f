import { type Clock, raceTimeout, retry } from "@flotilla/base";
import { MemberClient } from "@flotilla/checkers";
import type { EtcdAccessReply } from "@flotilla/rpc/control";

const RESPONSE_TIMEOUT_MS = 30_000;
const CALL_TIMEOUT_MS = 2000;
const RETRY_MS = 100;

/** Opens client connections to etcd members. */
export interface EtcdMembers {
  count: number;
  /** Connects to a member. The index wraps around. */
  connect(member: number): MemberClient;
}

/**
 * Creates the means to connect to a cluster's etcd members.
 * @param openTunnel returns a Unix socket that forwards to an address in the cluster network
 */
export async function etcdMembers(
  access: EtcdAccessReply,
  openTunnel: (address: string) => Promise<string>,
): Promise<EtcdMembers> {
  const { members, ca, cert, key } = access;
  const sockets = await Promise.all(members.map(({ address }) => openTunnel(address)));
  return {
    count: members.length,
    connect(member) {
      const at = member % members.length;
      return new MemberClient(`unix://${sockets[at]}`, {
        ca,
        cert,
        key,
        servername: members[at]!.node,
      });
    },
  };
}

/**
 * Tries a request on the members in turn, since any of them may be down or hang. An attempt that
 * has failed may still take effect.
 * @throws the last error, if no member has responded in 30 seconds
 */
export function callAnyMember<T>(
  clock: Clock,
  members: { connect(member: number): Pick<MemberClient, "call" | "close"> },
  request: (client: Pick<MemberClient, "call">, attempt: number) => Promise<T>,
): Promise<T> {
  return retry(clock, { timeoutMs: RESPONSE_TIMEOUT_MS, intervalMs: RETRY_MS }, (attempt) => {
    const client = members.connect(attempt);
    const call = (path: string, message: Uint8Array) =>
      raceTimeout(clock, CALL_TIMEOUT_MS, client.call(path, message), () => {
        throw new Error("no response from etcd");
      });

    return request({ call }, attempt).finally(() => client.close());
  });
}
