/** Notes in the audit log which webhooks were called, and what they did. */
import { qualifiedNameErrors } from "@flotilla/api";
import { PATCH_ANNOTATION } from "../../request/call.ts";
import type { AdmissionAttributes } from "../plugin.ts";
import type { Hook } from "./hooks.ts";
import type { HookType } from "./metrics.ts";

const MUTATION = "mutation.webhook.admission.k8s.io/";
const VALIDATING = "validating.webhook.admission.k8s.io/";

/** A call of a webhook during a request. */
export interface Turn {
  type: HookType;
  hook: Hook;
  /** The position among all mutating webhooks, or among the validating ones that are called for this request. */
  index: number;
}

/** The first value of a key stays, also if an update is tried again. */
function note({ annotations, rounds }: AdmissionAttributes, prefix: string, { index }: Turn, value: string): void {
  annotations[`${prefix}round_${rounds?.round ?? 0}_index_${index}`] ??= value;
}

const namesOf = ({ hook }: Turn) => ({ configuration: hook.configuration, webhook: hook.name });

export const noteMutation = (attributes: AdmissionAttributes, turn: Turn, mutated: boolean): void =>
  note(attributes, MUTATION, turn, JSON.stringify({ ...namesOf(turn), mutated }));

export const notePatch = (attributes: AdmissionAttributes, turn: Turn, patch: unknown[]): void =>
  note(attributes, PATCH_ANNOTATION, turn, JSON.stringify({ ...namesOf(turn), patch, patchType: "JSONPatch" }));

export const noteFailedOpen = (attributes: AdmissionAttributes, turn: Turn): void =>
  note(attributes, `failed-open.${turn.type === "admit" ? MUTATION : VALIDATING}`, turn, turn.hook.name);

/** Adds the annotations from a webhook's answer under its name. Those with invalid keys are left out. */
export function noteAnswer({ annotations }: AdmissionAttributes, { hook }: Turn, given: Record<string, string>): void {
  for (const [name, value] of Object.entries(given)) {
    const key = `${hook.name}/${name}`;
    if (qualifiedNameErrors(key).length === 0) annotations[key] ??= value;
  }
}
