import { applyOperations, JsonPatchError, type KubeObject, type ResourceDefinition, withNulls } from "@flotilla/api";
import { changeAs } from "../matching/change.ts";
import type { AdmissionAttributes, AdmissionPlugin } from "../plugin.ts";
import { MutationRounds } from "../reinvocation.ts";
import { consult, internalError, type WebhookPorts } from "./consult.ts";
import { type Hook, Hooks, selects } from "./hooks.ts";

/**
 * Calls the mutating webhooks one after the other. Each sees the changes of those before it. If one changes the object, the
 * earlier plug-ins and the earlier webhooks with the reinvocationPolicy IfNeeded run once more.
 */
export function mutatingWebhooks(ports: WebhookPorts): AdmissionPlugin {
  const hooks = new Hooks(ports.store, "mutatingwebhookconfigurations");
  return {
    name: "MutatingAdmissionWebhook",
    mutate(attributes, object, old) {
      const all = hooks.list();
      return all.length === 0 ? undefined : mutateAll(ports, all, attributes, object, old);
    },
    async validate(attributes, object, old) {
      // `mutate` doesn't run for deletions, but mutating webhooks are called for them, too.
      if (attributes.operation !== "DELETE") return;
      for (const hook of hooks.list()) {
        const subject = { attributes, object, old };
        const selection = await selects(ports, hook, subject);
        const answer = selection && (await consult(ports, "admit", hook, selection, subject));
        if (answer?.patch)
          throw internalError(
            `admission webhook ${JSON.stringify(hook.name)} attempted to modify the object, which is not supported for this operation`,
          );
      }
    },
  };
}

async function mutateAll(
  ports: WebhookPorts,
  hooks: readonly Hook[],
  attributes: AdmissionAttributes,
  object: KubeObject,
  old: KubeObject | undefined,
): Promise<void> {
  const reinvocation = (attributes.rounds ?? new MutationRounds()).of("MutatingAdmissionWebhook");
  reinvocation.begin(object);
  for (const hook of hooks) {
    if (!reinvocation.isDue(hook.id)) continue;
    const subject = { attributes, object, old };
    const selection = await selects(ports, hook, subject);
    if (!selection) continue;
    const answer = await consult(ports, "admit", hook, selection, subject);
    const changed = answer?.patch !== undefined && (await patchInPlace(attributes, selection.shown.view, object, answer.patch));
    reinvocation.done(hook.id, changed, hook.webhook.reinvocationPolicy);
  }
  reinvocation.end(object);
}

/** Applies the patch to the object in place. Returns whether the object has changed. */
async function patchInPlace(
  { shown, definition }: AdmissionAttributes,
  view: ResourceDefinition,
  object: KubeObject,
  patch: unknown[],
): Promise<boolean> {
  try {
    return await changeAs(shown ?? definition, shown ?? view, object, (seen) =>
      applyOperations(shown ?? view, withNulls(view, seen, false), patch),
    );
  } catch (error) {
    if (!(error instanceof JsonPatchError)) throw error;
    throw internalError(error.message);
  }
}
