import { pacer } from "../../request/pacer.ts";
import type { AdmissionPlugin } from "../plugin.ts";
import { callWebhook, excludeFromSli, type WebhookDeps } from "./call.ts";
import { type Hook, Hooks, type Selection, type Subject, selects } from "./hooks.ts";

/**
 * Calls all validating webhooks in parallel. If several deny the request, the first in
 * configuration order wins.
 */
export function validatingWebhooks(deps: WebhookDeps): AdmissionPlugin {
  const hooks = new Hooks(deps.store, "validatingwebhookconfigurations");
  return {
    name: "ValidatingAdmissionWebhook",
    validate(attributes, object, old) {
      const all = hooks.list();
      return all.length === 0 ? undefined : callAll(deps, all, { attributes, object, old });
    },
  };
}

async function callAll(deps: WebhookDeps, hooks: readonly Hook[], subject: Subject): Promise<void> {
  const pace = pacer(deps.clock);
  const called: { hook: Hook; selection: Selection }[] = [];
  for (const hook of hooks) {
    await pace();
    const selection = await selects(deps, hook, subject);
    if (selection) called.push({ hook, selection });
  }
  if (called.length === 0) return;

  const callAll = () =>
    called.map(({ hook, selection }, index) =>
      callWebhook(deps, { type: "validating", hook, index }, selection, subject),
    );
  const settled = await excludeFromSli(deps, subject, () => Promise.allSettled(callAll()));
  const denied = settled.find((one) => one.status === "rejected");
  if (denied) throw denied.reason;
}
