import { mkdirSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { hasErrorCode } from "@flotilla/base";
import { replaceFile } from "@flotilla/process";
import * as cri from "@flotilla/rpc/cri";
import type { Pod } from "./pod.ts";

/**
 * The size of each pod's ID range (upstream's userNamespaces.idsPerPod). The first range is
 * reserved for the node.
 */
const LENGTH = 65_536;
const MAX_RANGES = 65_535;
const FILE = "userns";

interface Mappings {
  uidMappings: { hostId: number; containerId: number; length: number }[];
}

/**
 * Returns the user namespace of a pod with `hostUsers: false`: a UID and GID range that no other
 * pod has. It is stored in the pod's directory, in upstream's format, so it is stable while the pod
 * exists and free afterwards.
 * @param root the parent of all pod directories
 */
export function buildUserNamespace(
  { metadata, spec }: Pod,
  root: string,
): cri.UserNamespace | undefined {
  if (spec?.hostUsers !== false) return undefined;
  const podDir = join(root, metadata.uid);
  const known = read(podDir);
  if (known !== undefined) return mapped(known);
  const taken = new Set(readdirSync(root).map((uid) => read(join(root, uid))));
  for (let range = 1; range <= MAX_RANGES; range++) {
    const first = range * LENGTH;
    if (taken.has(first)) continue;
    const mappings = [{ hostId: first, containerId: 0, length: LENGTH }];
    mkdirSync(podDir, { recursive: true });
    replaceFile(
      join(podDir, FILE),
      JSON.stringify({ uidMappings: mappings, gidMappings: mappings }),
    );
    return mapped(first);
  }
  throw new Error("no free user namespace ID range on this node");
}

function read(dir: string): number | undefined {
  try {
    return (JSON.parse(readFileSync(join(dir, FILE), "utf8")) as Mappings).uidMappings[0]?.hostId;
  } catch (error) {
    // After any other error, two pods could get the same IDs.
    if (!hasErrorCode(error, "ENOENT", "ENOTDIR") && !(error instanceof SyntaxError)) throw error;
    return undefined; // the pod has no user namespace
  }
}

function mapped(hostId: number): cri.UserNamespace {
  const ids = [{ hostId, containerId: 0, length: LENGTH }];
  return { mode: cri.NamespaceMode.POD, uids: ids, gids: ids };
}
