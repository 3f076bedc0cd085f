import { saveDirectory } from "@flotilla/shell";
import { saveNodes } from "../nodes/save.ts";
import type { Playground } from "./playground.ts";
import type { SavedCluster } from "./saved.ts";

/**
 * Returns a snapshot from which the playground can be resumed.
 * @param speed the simulation speed
 */
export async function savePlayground(playground: Playground, speed: number): Promise<SavedCluster> {
  const { clock, cluster, faults, observation, files, home } = playground;
  const active = await faults.leases.list();
  const at = clock.now();
  const lab = playground.lab();
  return {
    at,
    speed,
    failover: cluster.failover,
    nodes: saveNodes(cluster),
    home: saveDirectory(home.root),
    faults: active
      .map(({ fault, owner, expiresMs }) => fault && { fault, owner, leftMs: expiresMs - at })
      .filter((saved) => saved !== undefined),
    recording: files.save(),
    ...(lab && { lab }),
    entries: observation.live.full(at).entries,
  };
}
