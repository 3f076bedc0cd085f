import {
  applyOperations,
  JsonPatchError,
  type KubeObject,
  type ResourceDefinition,
  withNulls,
} from "@flotilla/api";
import { pacer } from "../../request/pacer.ts";
import { mutateInVersion } from "../matching/change.ts";
import type { AdmissionAttributes, AdmissionPlugin } from "../plugin.ts";
import { MutationRounds } from "../reinvocation.ts";
import { annotateMutation, annotatePatch, type Invocation } from "./annotations.ts";
import { callWebhook, excludeFromSli, internalError, type WebhookDeps } from "./call.ts";
import { type Hook, Hooks, type Selection, type Subject, selects } from "./hooks.ts";

/**
 * Calls the mutating webhooks one after the other. Each sees the changes of those before it. If one
 * changes the object, the earlier plugins and the earlier webhooks with the reinvocationPolicy
 * IfNeeded run once more.
 */
export function mutatingWebhooks(deps: WebhookDeps): AdmissionPlugin {
  const hooks = new Hooks(deps.store, "mutatingwebhookconfigurations");
  return {
    name: "MutatingAdmissionWebhook",
    mutate(attributes, object, old) {
      const all = hooks.list();
      return all.length === 0 ? undefined : mutateAll(deps, all, attributes, object, old);
    },
    async validate(attributes, object, old) {
      // `mutate` doesn't run for deletions, but mutating webhooks are called for them, too.
      if (attributes.operation !== "DELETE") return;

      const pace = pacer(deps.clock);
      for (const [index, hook] of hooks.list().entries()) {
        await pace();
        const subject = { attributes, object, old };
        const selection = await selects(deps, hook, subject);
        if (selection) await mutateBy(deps, { type: "admit", hook, index }, selection, subject);
      }
    },
  };
}

async function mutateAll(
  deps: WebhookDeps,
  hooks: readonly Hook[],
  attributes: AdmissionAttributes,
  object: KubeObject,
  old: KubeObject | undefined,
): Promise<void> {
  const reinvocation = (attributes.rounds ?? new MutationRounds()).of("MutatingAdmissionWebhook");
  reinvocation.begin(object);

  const pace = pacer(deps.clock);
  for (const [index, hook] of hooks.entries()) {
    await pace();
    if (!reinvocation.isDue(hook.id)) continue;
    const subject = { attributes, object, old };
    const selection = await selects(deps, hook, subject);
    if (!selection) continue;
    const changed = await mutateBy(deps, { type: "admit", hook, index }, selection, subject);
    reinvocation.done(hook.id, changed, hook.webhook.reinvocationPolicy);
  }
  reinvocation.end(object);
}

/** Calls one webhook and applies its patch. Returns whether the object changed. */
async function mutateBy(
  deps: WebhookDeps,
  invocation: Invocation,
  selection: Selection,
  subject: Subject,
): Promise<boolean> {
  const { attributes, object } = subject;
  let changed = false;
  try {
    const patch = (
      await excludeFromSli(deps, subject, () => callWebhook(deps, invocation, selection, subject))
    )?.patch;
    if (!patch) return false;
    if (!object) {
      const name = JSON.stringify(invocation.hook.name);
      throw internalError(
        `admission webhook ${name} attempted to modify the object, which is not supported for this operation`,
      );
    }
    changed = await patchInPlace(attributes, selection.versioned.view, object, patch);
    annotatePatch(attributes, invocation, patch);
    return changed;
  } finally {
    // A webhook whose match conditions have failed wasn't called.
    if (selection.verdict === "match") annotateMutation(attributes, invocation, changed);
  }
}

/** Applies the patch to the object in place. Returns whether the object has changed. */
async function patchInPlace(
  { objectDefinition, definition }: AdmissionAttributes,
  view: ResourceDefinition,
  object: KubeObject,
  patch: unknown[],
): Promise<boolean> {
  try {
    return await mutateInVersion(
      objectDefinition ?? definition,
      objectDefinition ?? view,
      object,
      (versioned) =>
        applyOperations(objectDefinition ?? view, withNulls(view, versioned, false), patch),
    );
  } catch (error) {
    if (!(error instanceof JsonPatchError)) throw error;
    throw internalError(error.message);
  }
}
