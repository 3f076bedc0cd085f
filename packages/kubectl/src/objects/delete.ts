import { CommandError } from "../errors.ts";
import type { Flag } from "../flags/flag.ts";
import type { Server } from "../server/server.ts";
import { getResourcePath, type ResourceInfo } from "./found.ts";
import type { DryRun } from "./write.ts";

const CASCADES = { background: "Background", foreground: "Foreground", orphan: "Orphan" } as const;

export const cascade: Flag<string> = {
  initial: "Background",
  shown: "'background'",
  bare: "background",
  help: "The cascading strategy for dependents: background deletes them later, foreground first, and orphan keeps them.",
  parse(value) {
    const policy = CASCADES[value as keyof typeof CASCADES];
    if (policy) return policy;
    if (/^(true|t|1)$/i.test(value)) return "Background";
    if (/^(false|f|0)$/i.test(value)) return "Orphan";
    throw new CommandError(
      `invalid cascade value (${value}). Must be "background", "foreground", or "orphan"`,
    );
  },
};

export interface DeleteOptions {
  /** Background, Foreground or Orphan. */
  readonly cascade: string;
  /** The grace period in seconds. If negative, the pod's own is used. */
  readonly graceSeconds: number;
  readonly "dry-run": DryRun;
}

/**
 * Deletes an object, and returns its UID if the response has it.
 * @throws ApiError
 */
export async function deleteObject(
  server: Server,
  found: Omit<ResourceInfo, "object">,
  { cascade: propagationPolicy, graceSeconds, "dry-run": dryRun }: DeleteOptions,
): Promise<string | undefined> {
  const options = {
    kind: "DeleteOptions",
    apiVersion: "v1",
    propagationPolicy,
    ...(graceSeconds < 0 ? {} : { gracePeriodSeconds: graceSeconds }),
    ...(dryRun === "server" ? { dryRun: ["All"] } : {}),
  };
  const response = await server.request(getResourcePath(found), {
    method: "DELETE",
    body: options,
  });
  return response.kind === "Status" ? response.details?.uid : response.metadata?.uid;
}
