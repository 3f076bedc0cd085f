import { criErrors, getRootfsLayers, isNodeRootfs, type ProcessImage } from "@flotilla/cri";
import { readTextIn } from "@flotilla/oci/stack.ts";
import { hasOtherUsers } from "@flotilla/process/proc.ts";
import { type LinuxContainerSecurityContext, SupplementalGroupsPolicy } from "@flotilla/rpc/cri";
import type { User } from "./spec/input.ts";

/** The size limit of an image's /etc/passwd and /etc/group. No real image comes close. */
const MAX_FILE_BYTES = 4 * 1024 * 1024;

/** The maximum UID or GID, as in runc. */
const MAX_ID = 2 ** 31 - 1;

/**
 * Returns the user that a container runs as. The security context wins over the image's user.
 * Missing numbers, such as the primary group, come from the image's /etc/passwd and /etc/group.
 * @throws CriError if there is no such user or group
 */
export function resolveUser(
  layers: readonly string[],
  imageUser: string,
  context: LinuxContainerSecurityContext | undefined,
): User {
  const chosen = context?.runAsUser
    ? String(context.runAsUser.value)
    : context?.runAsUsername || imageUser || "0";
  const [name = "0", group] = chosen.split(":");

  const entry = find(readRecords(layers, "/etc/passwd"), name);
  const uid = parseId(/^\d+$/.test(name) ? name : entry?.[2]);
  if (uid === undefined) {
    throw criErrors.invalid(`unable to find user ${name}: no matching entries in passwd file`);
  }

  const groups = readRecords(layers, "/etc/group");
  const gid = context?.runAsGroup
    ? context.runAsGroup.value
    : group === undefined
      ? parseId(entry?.[3] ?? "0")
      : parseId(/^\d+$/.test(group) ? group : find(groups, group)?.[2]);
  if (gid === undefined) {
    throw criErrors.invalid(`unable to find group ${group}: no matching entries in group file`);
  }

  // With the policy Strict, groups from the image's /etc/group are ignored (KEP-3619).
  const isStrict = context?.supplementalGroupsPolicy === SupplementalGroupsPolicy.Strict;
  const member =
    entry && group === undefined && !isStrict
      ? groups.filter((fields) => fields[3]?.split(",").some((member) => member === entry[0]))
      : [];
  const more = member
    .map((fields) => parseId(fields[2]))
    .filter((id) => id !== undefined && id !== gid) as number[];

  return {
    uid,
    gid,
    groups: [...new Set([...more, ...(context?.supplementalGroups ?? [])])],
    home: entry?.[5] || "/",
  };
}

/**
 * Returns the user of a process container. Two cases use only the security context's groups:
 * containers on the node's file system, whose /etc/group isn't meant for them, and user namespaces
 * with a single mapped ID.
 */
export function containerUser(
  image: ProcessImage,
  context: LinuxContainerSecurityContext | undefined,
): User {
  const user = resolveUser(getRootfsLayers(image), image.user, context);
  if (isNodeRootfs(getRootfsLayers(image)) || !hasOtherUsers()) {
    return { ...user, groups: context?.supplementalGroups ?? [] };
  }
  // The primary group is also a supplementary group, as in Docker, so that a process can't drop it
  // by changing its primary group (CVE-2023-25173).
  return { ...user, groups: [...new Set([user.gid, ...user.groups])] };
}

/**
 * Parses a UID or GID. Returns undefined if it isn't numeric.
 * @throws CriError if it is too large: the kernel truncates it to 32 bits, so 4294967296 would be
 *   root (CVE-2024-40635)
 */
function parseId(text: string | undefined): number | undefined {
  if (!text || !/^\d+$/.test(text)) return undefined;
  if (Number(text) > MAX_ID) {
    throw criErrors.invalid(`uids and gids must be in range 0-${MAX_ID}, not ${text}`);
  }
  return Number(text);
}

/** Returns the line of passwd(5) or group(5) whose name or number is `key`. */
function find(lines: string[][], key: string): string[] | undefined {
  return lines.find((fields) => fields[0] === key) ?? lines.find((fields) => fields[2] === key);
}

/**
 * Reads an image's file such as /etc/passwd, and splits each line into fields.
 * @throws CriError if the file is so large that the runtime could run out of memory
 */
function readRecords(layers: readonly string[], path: string): string[][] {
  let text: string | undefined;
  try {
    text = readTextIn(layers, path, MAX_FILE_BYTES);
  } catch (error) {
    throw criErrors.invalid((error as Error).message);
  }
  return (text ?? "").split("\n").map((line) => line.trim().split(":"));
}
