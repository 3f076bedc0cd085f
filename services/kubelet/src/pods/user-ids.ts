import { mkdirSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { hasErrorCode } from "@flotilla/base";
import { replaceFile } from "@flotilla/process";
import * as cri from "@flotilla/rpc/cri";
import type { Pod } from "./pod.ts";

/** How many users each pod gets (upstream's userNamespaces.idsPerPod). The machine keeps the first ones for itself. */
const LENGTH = 65_536;
const RANGES_MAX = 65_535;
const FILE = "userns";

interface Mappings {
  uidMappings: { hostId: number; containerId: number; length: number }[];
}

/**
 * Returns the users of a pod with `hostUsers: false`: a range of the machine's user and group numbers that no other pod has. It is
 * stored in the pod's folder, in upstream's format. So it stays the same as long as the pod exists, and is free after that.
 * @param root the folder with the folders of all pods
 */
export function userNamespaceOf({ metadata, spec }: Pod, root: string): cri.UserNamespace | undefined {
  if (spec?.hostUsers !== false) return undefined;
  const own = join(root, metadata.uid);
  const known = read(own);
  if (known !== undefined) return mapped(known);
  const taken = new Set(readdirSync(root).map((uid) => read(join(root, uid))));
  for (let range = 1; range <= RANGES_MAX; range++) {
    const first = range * LENGTH;
    if (taken.has(first)) continue;
    const mappings = [{ hostId: first, containerId: 0, length: LENGTH }];
    mkdirSync(own, { recursive: true });
    replaceFile(join(own, FILE), JSON.stringify({ uidMappings: mappings, gidMappings: mappings }));
    return mapped(first);
  }
  throw new Error("all user ids of this machine belong to other pods");
}

function read(dir: string): number | undefined {
  try {
    return (JSON.parse(readFileSync(join(dir, FILE), "utf8")) as Mappings).uidMappings[0]?.hostId;
  } catch (error) {
    // After any other error, two pods could get the same ids.
    if (!hasErrorCode(error, "ENOENT", "ENOTDIR") && !(error instanceof SyntaxError)) throw error;
    return undefined; // the pod has the machine's users
  }
}

function mapped(hostId: number): cri.UserNamespace {
  const ids = [{ hostId, containerId: 0, length: LENGTH }];
  return { mode: cri.NamespaceMode.POD, uids: ids, gids: ids };
}
