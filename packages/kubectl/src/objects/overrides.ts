import type { KubeObject } from "@flotilla/api";
import { applyMergePatch } from "@flotilla/api/patch/merge-patch.ts";
import { CommandError } from "../errors.ts";
import { text } from "../flags/flag.ts";
import { parse } from "./documents.ts";

export const OVERRIDE_FLAGS = {
  overrides: text("JSON that changes the generated object, as a merge patch."),
};

export function overridden(object: KubeObject, overrides: string): KubeObject {
  if (overrides === "") return object;
  const patch = parse(overrides, "--overrides");
  if (typeof patch !== "object" || patch === null) throw new CommandError("Invalid JSON Patch");
  return applyMergePatch(object, patch) as KubeObject;
}
