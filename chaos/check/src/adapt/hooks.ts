// Keeps the hooks that an installation runs.
import { findHook, listEvents } from "../copies/hooks.ts";
import { describeObject } from "../copies/relocate.ts";
import { type Change, type Draft, findTemplate } from "./draft.ts";

const SKIPPED: Change = {
  action: "Skipped the hooks that an installation doesn't run",
  meaning: "The check installs the application, and neither upgrades nor deletes it.",
};

export function selectHooks(draft: Draft): void {
  for (const object of draft.objects) {
    const events = listEvents(object);
    if (events.length === 0 || (object.kind !== "Job" && object.kind !== "Pod")) continue;

    if (events.some((event) => /-upgrade$|^(Pre|Post)?Sync$/.test(event)) && findTemplate(object)) {
      draft.upgradeHooks.push(describeObject(object));
    }
    if (findHook(object) || events.includes("Sync")) continue;
    draft.remove(object);
    draft.report(SKIPPED, describeObject(object));
  }
}
