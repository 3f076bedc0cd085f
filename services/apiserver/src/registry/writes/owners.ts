import type { KubeObject } from "@flotilla/api";

/** Removes duplicate owner references and warns the client about them, as upstream since 1.20. */
export function dedupOwners(
  object: KubeObject,
  warnings: string[],
  { afterAdmission }: { afterAdmission: boolean },
): void {
  const owners = object.metadata?.ownerReferences;
  if (owners === undefined || owners.length < 2) return;
  const repeated = new Set<string>();
  const seen = new Set<string>();
  const unique = owners.filter(
    ({ apiVersion, kind, name, uid, controller, blockOwnerDeletion }) => {
      const text = JSON.stringify([apiVersion, kind, name, uid, controller, blockOwnerDeletion]);
      const before = seen.has(text);
      if (before) repeated.add(uid);
      seen.add(text);
      return !before;
    },
  );
  if (repeated.size === 0) return;
  object.metadata.ownerReferences = unique;
  const when = afterAdmission ? " after mutating admission happens" : "";
  warnings.push(
    `.metadata.ownerReferences contains duplicate entries${when}; API server dedups owner references in 1.20+, and may reject such requests as early as 1.24; please fix your requests; duplicate UID(s) observed: ${[...repeated].join(", ")}`,
  );
}
