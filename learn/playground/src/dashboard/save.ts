import { saveFolder } from "@flotilla/shell";
import { saveMachines } from "../nodes/save.ts";
import type { SavedCluster } from "./saved.ts";
import type { Site } from "./site.ts";

/** @param speed the simulation speed */
export async function saveSite(site: Site, speed: number): Promise<SavedCluster> {
  const { clock, cluster, faults, observation, files, home } = site;
  const active = await faults.leases.list();
  const at = clock.now();
  const lab = site.lab();
  return {
    ...{ at, speed },
    machines: saveMachines(cluster),
    home: saveFolder(home.root),
    faults: active.flatMap(({ fault, owner, expiresMs }) => (fault ? [{ fault, owner, left_ms: expiresMs - at }] : [])),
    recording: files.save(),
    ...(lab && { lab }),
    entries: observation.live.full(at).entries,
  };
}
