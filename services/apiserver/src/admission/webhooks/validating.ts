import { zip } from "@flotilla/base";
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
      if (all.length === 0) return;
      const subject = { attributes, object, old };
      const selecting = all.map((hook) => selects(deps, hook, subject));
      return selecting.some(Boolean) ? callAll(deps, all, selecting, subject) : undefined;
    },
  };
}

async function callAll(
  deps: WebhookDeps,
  hooks: readonly Hook[],
  selecting: (Promise<Selection | undefined> | undefined)[],
  subject: Subject,
): Promise<void> {
  const called = zip(hooks, await Promise.all(selecting)).flatMap(([hook, selection]) =>
    selection ? [{ hook, selection }] : [],
  );
  const callAll = () =>
    called.map(({ hook, selection }, index) =>
      callWebhook(deps, { type: "validating", hook, index }, selection, subject),
    );
  const settled = await excludeFromSli(deps, subject, () => Promise.allSettled(callAll()));
  const denied = settled.find((one) => one.status === "rejected");
  if (denied) throw denied.reason;
}
