/** Audit annotations that record which webhooks were called and what they did. */
import { qualifiedNameErrors } from "@flotilla/api";
import { PATCH_ANNOTATION } from "../../request/call.ts";
import type { AdmissionAttributes } from "../plugin.ts";
import type { Hook } from "./hooks.ts";
import type { HookType } from "./metrics.ts";

const MUTATION = "mutation.webhook.admission.k8s.io/";
const VALIDATING = "validating.webhook.admission.k8s.io/";

/** A call of a webhook during a request. */
export interface Invocation {
  type: HookType;
  hook: Hook;
  /**
   * The position among all mutating webhooks, or among the validating ones that are called for this
   * request.
   */
  index: number;
}

/** Adds an audit annotation. The first value of a key wins, even if an update is retried. */
function annotate(
  { annotations, rounds }: AdmissionAttributes,
  prefix: string,
  { index }: Invocation,
  value: string,
): void {
  annotations[`${prefix}round_${rounds?.round ?? 0}_index_${index}`] ??= value;
}

const identifyWebhook = ({ hook }: Invocation) => ({
  configuration: hook.configuration,
  webhook: hook.name,
});

export const annotateMutation = (
  attributes: AdmissionAttributes,
  invocation: Invocation,
  mutated: boolean,
): void =>
  annotate(
    attributes,
    MUTATION,
    invocation,
    JSON.stringify({ ...identifyWebhook(invocation), mutated }),
  );

export const annotatePatch = (
  attributes: AdmissionAttributes,
  invocation: Invocation,
  patch: unknown[],
): void =>
  annotate(
    attributes,
    PATCH_ANNOTATION,
    invocation,
    JSON.stringify({ ...identifyWebhook(invocation), patch, patchType: "JSONPatch" }),
  );

export const annotateFailedOpen = (attributes: AdmissionAttributes, invocation: Invocation): void =>
  annotate(
    attributes,
    `failed-open.${invocation.type === "admit" ? MUTATION : VALIDATING}`,
    invocation,
    invocation.hook.name,
  );

/**
 * Adds the annotations from a webhook's response under its name. Those with invalid keys are
 * omitted.
 */
export function annotateResponse(
  { annotations }: AdmissionAttributes,
  { hook }: Invocation,
  auditAnnotations: Record<string, string>,
): void {
  for (const [name, value] of Object.entries(auditAnnotations)) {
    const key = `${hook.name}/${name}`;
    if (qualifiedNameErrors(key).length === 0) annotations[key] ??= value;
  }
}
