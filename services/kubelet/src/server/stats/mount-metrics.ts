import type { Clock } from "@flotilla/base";
import { Gauge, Histogram, type Registry } from "prom-client";
import type { Volume } from "../../pods/pod.ts";
import type { VolumeMounter } from "../../volumes/manager.ts";

const SECONDS = [0.1, 0.25, 0.5, 1, 2.5, 5, 10, 15, 25, 50, 120, 300, 600];

/** Upstream's volume plugin for each field of a volume's source. */
const PLUGINS = {
  configMap: "configmap",
  downwardAPI: "downward-api",
  emptyDir: "empty-dir",
  hostPath: "host-path",
  image: "image",
  local: "local-volume",
  nfs: "nfs",
  projected: "projected",
  secret: "secret",
};

function getPluginName(volume: Volume): string {
  if (volume.csi) return `kubernetes.io/csi:${volume.csi.driver}`;
  const [, plugin] = Object.entries(PLUGINS).find(([field]) => field in volume) ?? [];
  return plugin ? `kubernetes.io/${plugin}` : "N/A";
}

/** Whether a pod wants a volume, and whether it is mounted. */
interface VolumeState {
  plugin: string;
  desired_state_of_world: boolean;
  actual_state_of_world: boolean;
}

/**
 * Returns the same mounter, but its volumes are counted and its mounts are timed, with the metrics
 * of upstream's volume manager.
 */
export function measuredMounter(
  mounter: VolumeMounter,
  clock: Clock,
  registry: Registry,
): VolumeMounter {
  /**
   * The volume states, by pod UID, and then by an ID that the pods which share a PersistentVolume
   * have in common.
   */
  const pods = new Map<string, Map<string, VolumeState>>();

  const duration = new Histogram({
    name: "storage_operation_duration_seconds",
    help: "Duration in seconds of mounting a volume, or of updating its contents.",
    labelNames: ["migrated", "operation_name", "status", "volume_plugin"],
    buckets: SECONDS,
    registers: [registry],
  });

  new Gauge({
    name: "volume_manager_total_volumes",
    help: "Volumes that pods on this node need (desired), and volumes that are mounted (actual).",
    labelNames: ["plugin_name", "state"],
    registers: [registry],
    collect() {
      this.reset();
      const volumes = [...pods.values()].flatMap((ofPod) => [...ofPod]);
      for (const state of ["desired_state_of_world", "actual_state_of_world"] as const) {
        const unique = new Map(volumes.filter(([, volume]) => volume[state]));
        for (const { plugin } of unique.values()) this.inc({ plugin_name: plugin, state });
      }
    },
  });

  return {
    addPod: (uid) => mounter.addPod(uid),
    pods: () => mounter.pods(),
    async setUp(pod, resolved, sources, isMounted) {
      const { uid } = pod.metadata;
      const plugin = getPluginName(resolved.volume);
      const state = { plugin, desired_state_of_world: true, actual_state_of_world: isMounted };
      const id = resolved.persistent?.metadata.name ?? `${uid}/${resolved.volume.name}`;
      pods.set(uid, (pods.get(uid) ?? new Map()).set(id, state));

      const startedMs = clock.monotonic();
      let status = "fail-unknown";
      try {
        const path = await mounter.setUp(pod, resolved, sources, isMounted);
        state.actual_state_of_world = true;
        status = "success";
        return path;
      } finally {
        const labels = {
          migrated: "false",
          operation_name: "volume_mount",
          status,
          volume_plugin: plugin,
        };
        duration.observe(labels, (clock.monotonic() - startedMs) / 1000);
      }
    },
    async removePod(uid) {
      for (const state of pods.get(uid)?.values() ?? []) state.desired_state_of_world = false;
      await mounter.removePod(uid);
      pods.delete(uid);
    },
  };
}
