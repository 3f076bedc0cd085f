import { readdirSync, rmdirSync } from "node:fs";
import { join } from "node:path";
import { criErrors } from "@flotilla/cri";
import type { LinuxContainerResources } from "@flotilla/cri/messages.ts";
import { openCgroups, podCgroupName } from "@flotilla/linux/cgroups.ts";

const ROOT = "/sys/fs/cgroup";

/** A sandbox, and the UID of its pod. */
interface Owner {
  id: string;
  uid: string;
}

/**
 * Manages pod-level cgroups. Docker has no pod-level limits, so the cgroup is created here and
 * passed as the containers' cgroup parent.
 * @param parent Docker's name for the cgroup of all pods, or undefined if the daemon chooses one
 */
export function createPodCgroups(parent: string | undefined) {
  // systemd owns the cgroups of slices, and would overwrite limits that are written there.
  const cgroups = parent?.startsWith("/") ? openCgroups(parent.slice(1)) : undefined;
  return {
    create({ id, uid }: Owner, resources: LinuxContainerResources | undefined): void {
      if (!cgroups && resources?.unified["pids.max"]) {
        throw criErrors.unsupported(
          "podPidsLimit is not supported with this daemon's cgroup setup",
        );
      }
      if (resources) cgroups?.create(podCgroupName(uid, id), resources);
    },

    /**
     * Returns the parent of a new container's cgroup. If cgroups aren't writable, the pod has no
     * cgroup of its own.
     */
    findParent: (
      { id, uid }: Owner,
      resources: LinuxContainerResources | undefined,
    ): string | undefined =>
      cgroups && !cgroups.problem && resources ? `${parent}/${podCgroupName(uid, id)}` : parent,

    update({ id, uid }: Owner, resources: LinuxContainerResources): void {
      if (!cgroups || cgroups.problem) {
        throw criErrors.unsupported(
          "pod-level limits are not supported with this daemon's cgroup setup",
        );
      }
      cgroups.create(podCgroupName(uid, id), resources);
    },

    /** Removes the pod's cgroup from each hierarchy, because Docker leaves it there. */
    remove({ id, uid }: Owner): void {
      if (parent === undefined || !cgroups) return;
      for (const directory of [ROOT, ...readdirSync(ROOT).map((name) => join(ROOT, name))]) {
        try {
          rmdirSync(join(directory, parent, podCgroupName(uid, id)));
        } catch {
          // The pod has no cgroup in this hierarchy, or cgroups aren't writable. One that is still
          // busy goes with the cluster's cgroup.
        }
      }
    },
  };
}

export type PodCgroups = ReturnType<typeof createPodCgroups>;
