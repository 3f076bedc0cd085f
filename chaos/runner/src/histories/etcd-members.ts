import { MemberClient } from "@flotilla/checkers";
import type { EtcdAccessReply } from "@flotilla/rpc/control";

/** Opens client connections to etcd members. */
export interface EtcdMembers {
  count: number;
  /** Connects to a member. The index wraps around. */
  connect(member: number): MemberClient;
}

/** @param openTunnel returns a Unix socket that forwards to an address in the cluster network */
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
