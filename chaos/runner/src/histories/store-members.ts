import { MemberClient } from "@flotilla/checkers";
import type { EtcdAccessReply } from "@flotilla/rpc/control";

/** Connects to the members of the store as a client. */
export interface StoreMembers {
  count: number;
  /** Opens a connection to a member. Numbers beyond the last member begin with the first one again. */
  connect(member: number): MemberClient;
}

/** @param reach returns a unix socket that leads to an address inside of the cluster's network */
export async function storeMembers(access: EtcdAccessReply, reach: (address: string) => Promise<string>): Promise<StoreMembers> {
  const { members, ca, cert, key } = access;
  const sockets = await Promise.all(members.map(({ address }) => reach(address)));
  return {
    count: members.length,
    connect(member) {
      const at = member % members.length;
      return new MemberClient(`unix://${sockets[at]}`, { ca, cert, key, servername: members[at]!.machine });
    },
  };
}
