import type { Clock, Random } from "@flotilla/base";
import { controlPlanesOf } from "@flotilla/cluster-spec";
import type { StoreAccessReply } from "@flotilla/rpc/control";
import { loadAuthorities, storeAccess } from "../certificates/index.ts";
import type { Cluster } from "../cluster/index.ts";

/** Returns what a client of the store needs. */
export function accessToStore({ spec, layout }: Cluster, { clock, random }: { clock: Clock; random: Random }): StoreAccessReply {
  const members = controlPlanesOf(spec).map(({ name, address }) => ({ machine: name, address: `${address}:2379` }));
  return { members, ...storeAccess(loadAuthorities(layout, { now_ms: clock.now(), random }), clock, random) };
}
