import type { StatsFs } from "node:fs";
import { statfs } from "node:fs/promises";
import { type Clock, raceTimeout } from "@flotilla/base";
import type { Family } from "@flotilla/base/prometheus.ts";
import type { MountedClaim } from "../../volumes/manager.ts";

/** The timeout for a volume's statfs. A network volume whose server doesn't respond is omitted. */
const TIMEOUT_MS = 1_000;

const METRICS: [name: string, help: string, of: (stats: StatsFs) => number][] = [
  ["available_bytes", "Number of available bytes in the volume", (fs) => fs.bavail * fs.bsize],
  ["capacity_bytes", "Capacity in bytes of the volume", (fs) => fs.blocks * fs.bsize],
  ["inodes", "Maximum number of inodes in the volume", (fs) => fs.files],
  ["inodes_free", "Number of free inodes in the volume", (fs) => fs.ffree],
  ["inodes_used", "Number of used inodes in the volume", (fs) => fs.files - fs.ffree],
  ["used_bytes", "Number of used bytes in the volume", (fs) => (fs.blocks - fs.bfree) * fs.bsize],
];

/**
 * Measures the usage of PVC volumes. At most one call per volume is in flight, so that calls to an
 * unresponsive server don't pile up.
 */
export class VolumeMetrics {
  private readonly clock: Clock;
  private readonly inFlight = new Map<string, Promise<StatsFs | undefined>>();

  constructor(clock: Clock) {
    this.clock = clock;
  }

  async families(claims: readonly MountedClaim[]): Promise<Family[]> {
    // Pods that use the same claim share its values.
    const unique = [
      ...new Map(claims.map((claim) => [`${claim.namespace}/${claim.name}`, claim])).values(),
    ];
    const stats = await Promise.all(unique.map(({ path }) => this.statVolume(path)));
    const measured: { labels: Record<string, string>; usage: StatsFs }[] = [];
    for (const [i, { namespace, name }] of unique.entries()) {
      const usage = stats[i];
      if (usage) measured.push({ labels: { namespace, persistentvolumeclaim: name }, usage });
    }
    return METRICS.map(([name, help, of]) => ({
      name: `kubelet_volume_stats_${name}`,
      help,
      type: "gauge",
      samples: measured.map(({ labels, usage }) => ({ labels, value: of(usage) })),
    }));
  }

  private async statVolume(path: string): Promise<StatsFs | undefined> {
    let pending = this.inFlight.get(path);
    if (!pending) {
      pending = statfs(path)
        .catch(() => undefined) // the metrics of the other volumes are still reported
        .finally(() => this.inFlight.delete(path));
      this.inFlight.set(path, pending);
    }
    return raceTimeout(this.clock, TIMEOUT_MS, pending);
  }
}
