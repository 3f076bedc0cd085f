import { type PersistentVolumeClaim, PersistentVolumeClaims } from "@flotilla/api";
import { type Clock, rfc3339 } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import type { ExpansionDeps } from "./expansion.ts";

/** Conditions of a claim that are removed after its expansion. */
const RESIZE_CONDITIONS = [
  "Resizing",
  "FileSystemResizePending",
  "ControllerResizeError",
  "NodeResizeError",
];

/**
 * Writes expansion progress to PVCs. The patches merge by condition, so that concurrent writes by
 * others are preserved.
 */
export function claimStatusWriter(
  client: ApiClient,
  clock: Clock,
): Pick<ExpansionDeps, "expanded" | "progressed"> {
  const patch = async (
    { metadata: { namespace, name } }: PersistentVolumeClaim,
    status: object,
  ) => {
    await client.patch(
      PersistentVolumeClaims,
      name!,
      { type: "strategic", body: { status } },
      { namespace, subresource: "status" },
    );
  };

  return {
    expanded(claim, storage) {
      const conditions = RESIZE_CONDITIONS.map((type) => ({ type, $patch: "delete" }));
      const steps = claim.status?.allocatedResourceStatuses && {
        allocatedResourceStatuses: { storage: null },
      };
      return patch(claim, { capacity: { storage }, conditions, ...steps });
    },
    progressed(claim, step, message) {
      const isNew =
        message !== undefined &&
        !claim.status?.conditions?.some((condition) => condition.message === message);
      const conditions = [
        {
          type: "NodeResizeError",
          status: "True",
          lastTransitionTime: rfc3339(clock.now()),
          message,
        },
      ];

      return patch(claim, {
        allocatedResourceStatuses: { storage: step },
        ...(isNew && { conditions }),
      });
    },
  };
}
