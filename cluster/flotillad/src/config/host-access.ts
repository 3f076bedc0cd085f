// A cluster file or an exported snapshot may come from anyone. Whatever it takes from the host is
// shown first, and needs the user's consent.

import { realpathSync } from "node:fs";
import { unlessErrorCode } from "@flotilla/base";
import type { NodeSpec } from "@flotilla/cluster-spec";
import type { Steps } from "@flotilla/control";
import { HostAccessError } from "@flotilla/control/errors.ts";

type NodeMounts = Pick<NodeSpec, "name" | "mounts" | "readOnlyMounts">;

/**
 * Shows what a file asks for, if anything, and stops unless the user has allowed it.
 * @param source such as "The cluster file"
 * @param requests one line for each
 * @throws HostAccessError
 */
export function requireHostAccess(
  source: string,
  requests: readonly string[],
  { isAllowed, steps }: { isAllowed: boolean | undefined; steps: Pick<Steps, "info"> },
): void {
  if (requests.length === 0) return;
  // Control characters could hide a line from the user.
  const lines = [`${source} asks for access to this host:`, ...requests].map((line) =>
    line.replaceAll(/[\p{Cc}\p{Cf}]/gu, "?"),
  );
  steps.info(lines.join("\n     "));
  if (!isAllowed) {
    throw new HostAccessError(
      "nothing was changed. If you trust the file, add --allow-host-access",
    );
  }
}

/**
 * Describes the mounts of the host that these nodes have, and didn't have in the same way before.
 */
export function listNewMounts(
  nodes: readonly NodeMounts[],
  before: readonly NodeMounts[] = [],
): string[] {
  const nodesByMount = new Map<string, string[]>();
  for (const node of nodes) {
    const known = before.filter(({ name }) => name === node.name).flatMap(describeMounts);
    for (const mount of describeMounts(node).filter((each) => !known.includes(each))) {
      nodesByMount.set(mount, [...(nodesByMount.get(mount) ?? []), node.name]);
    }
  }
  return [...nodesByMount].map(([mount, names]) => `${mount} on ${names.join(", ")}`);
}

function describeMounts({ mounts = {}, readOnlyMounts = [] }: NodeMounts): string[] {
  return Object.entries(mounts).map(([target, source]) => {
    const mode = readOnlyMounts.includes(target) ? "read-only" : "writable";
    return `a ${mode} mount of ${describePath(source)} at ${target}`;
  });
}

function describePath(path: string): string {
  const unresolvable = ["ENOENT", "ENOTDIR", "EACCES", "ELOOP", "ENAMETOOLONG"];
  const real = unlessErrorCode(unresolvable, () => realpathSync(path)) ?? path;
  return real === path ? path : `${real} (through the link ${path})`;
}
