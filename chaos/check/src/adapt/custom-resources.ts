// Leaves out what needs a controller or a server that the manifests don't install.
import type { KubeObject } from "@flotilla/api";
import { describeObject } from "../copies/relocate.ts";
import type { Change, Draft } from "./draft.ts";
import { findBuiltIn, findDefinition } from "./kinds.ts";

/** The groups of Kubernetes itself that have had other versions. */
const REMOVED_GROUP =
  /^(apps|autoscaling|batch|extensions|policy|(admissionregistration|apiextensions|networking|storage)\.k8s\.io)\//;

/** Kinds that name images, but run nothing that serves requests. */
const BATCH_KIND = /Job|Workflow|Image|Build|Task|Pipeline|Template/;

const REMOVED: Change = {
  action: "Skipped, because Kubernetes no longer serves their API versions",
  meaning: "A current cluster rejects them, and what they do isn't checked.",
};
const SKIPPED: Change = {
  action: "Skipped, because the manifests don't install their controllers",
  meaning: "Whatever they do in production isn't checked.",
};

/**
 * Reads the fields of a custom resource. No schema has checked them, and templates often leave
 * keys empty, which count as absent.
 * @returns undefined if they don't fit
 */
export function readCustom<T>(
  object: KubeObject,
  schema: { safeParse(input: unknown): { data?: T | undefined } },
): T | undefined {
  const withoutNulls = JSON.stringify(object, (_, value) => value ?? undefined);
  return schema.safeParse(JSON.parse(withoutNulls)).data;
}

/** Must run after the steps that give some of these objects their effect. */
export function skipCustomResources(draft: Draft): void {
  for (const object of draft.objects) {
    // With a definition from the user's cluster, the controller may be among the workloads.
    const isServed =
      findBuiltIn(object) ||
      draft.hasController(object) ||
      findDefinition(draft.prerequisites, object);
    if (isServed) continue;
    draft.remove(object);
    if (
      /"(containers|image|imageName)":/.test(JSON.stringify(object)) &&
      !BATCH_KIND.test(object.kind ?? "")
    ) {
      draft.skippedWorkloads.push(describeObject(object));
    }
    if (REMOVED_GROUP.test(object.apiVersion ?? "")) {
      draft.report(REMOVED, `${describeObject(object)} (${object.apiVersion})`);
    } else {
      draft.report(SKIPPED, describeObject(object));
    }
  }
}
