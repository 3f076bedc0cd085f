// Keeps the hooks that the check runs.
import { isRunnable, isSkipped, listPhases } from "../copies/hooks.ts";
import { describeObject } from "../copies/relocate.ts";
import type { Change, Draft } from "./draft.ts";

const SKIPPED: Change = {
  action: "Skipped the hooks that an installation doesn't run",
  meaning: "The check never deletes the application, and only upgrades it with --from.",
};

export function selectHooks(draft: Draft): void {
  for (const object of draft.objects.filter(isRunnable)) {
    if (listPhases(object, "upgrade").length > 0) draft.upgradeHooks.push(describeObject(object));
    if (!isSkipped(object, draft.events)) continue;
    draft.remove(object);
    draft.report(SKIPPED, describeObject(object));
  }
}
