import type { Clock, Random } from "@flotilla/base";
import { listControlPlanes } from "@flotilla/cluster-spec";
import type { EtcdAccessReply } from "@flotilla/rpc/control";
import { etcdCredentials, loadCas } from "../certificates/index.ts";
import type { Cluster } from "../cluster/index.ts";

/** Returns etcd's client endpoints and credentials. */
export function etcdAccess(
  { spec, status, layout }: Cluster,
  { clock, random }: { clock: Clock; random: Random },
): EtcdAccessReply {
  const members = listControlPlanes({ spec, status }).map(({ name, address }) => ({
    node: name,
    address: `${address}:2379`,
  }));
  return {
    members,
    ...etcdCredentials(loadCas(layout, { nowMs: clock.now(), random }), clock, random),
  };
}
