import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { ignoreErrorCodes } from "@flotilla/base";
import { criErrors } from "../errors.ts";

/**
 * What a device needs in a container (Container Device Interface, SPEC.md 0.5.0 to 1.0.0). Device
 * drivers write these files.
 */
export interface ContainerEdits {
  env?: string[];
  deviceNodes?: { path: string; hostPath?: string; permissions?: string }[];
  mounts?: { hostPath: string; containerPath: string; options?: string[]; type?: string }[];
  additionalGids?: number[];
  hooks?: unknown[];
  intelRdt?: unknown;
  netDevices?: unknown[];
}

interface Spec {
  /** "vendor.com/class" */
  kind: string;
  devices: { name: string; containerEdits: ContainerEdits }[];
  /** Applied once if a container gets any device of this file. */
  containerEdits?: ContainerEdits;
}

/**
 * Resolves qualified device names such as "vendor.com/gpu=0". Specs in later directories take
 * precedence.
 * @throws CriError listing the unresolvable devices
 */
export async function editsFor(
  names: readonly string[],
  dirs: readonly string[],
): Promise<ContainerEdits[]> {
  const edits = new Set<ContainerEdits>();
  const missing = new Set(names);
  for (const spec of await readSpecs(dirs)) {
    for (const device of spec.devices ?? []) {
      if (!missing.delete(`${spec.kind}=${device.name}`)) continue;
      if (spec.containerEdits) edits.add(spec.containerEdits);
      edits.add(device.containerEdits);
    }
  }
  if (missing.size > 0) {
    throw criErrors.failed(
      "CDI device injection",
      `unresolvable CDI devices ${[...missing].join(", ")}`,
    );
  }
  return [...edits];
}

/**
 * Reads all specs, highest precedence first. Unreadable files are skipped, since they may still be
 * being written.
 */
async function readSpecs(dirs: readonly string[]): Promise<Spec[]> {
  const { parse } = await import("yaml"); // only containers with such devices need it
  const specs: Spec[] = [];
  for (const dir of dirs.toReversed()) {
    for (const name of (
      (await readdir(dir).catch(ignoreErrorCodes("ENOENT", "ENOTDIR", "EACCES"))) ?? []
    ).sort()) {
      if (!/\.(json|ya?ml)$/.test(name)) continue;
      try {
        const spec = parse(await readFile(join(dir, name), "utf8"));
        if (typeof spec?.kind === "string") specs.push(spec);
      } catch {
        // One vendor's broken file must not affect the others. Its devices are reported as
        // unresolvable.
      }
    }
  }
  return specs;
}
