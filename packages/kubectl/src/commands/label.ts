import { labelValueErrors } from "@flotilla/api";
import { hasLength } from "@flotilla/base";
import { command } from "../command.ts";
import { CommandError } from "../errors.ts";
import { changeMetadata, checkMetadataFlags, metadataFlags } from "../objects/labels.ts";
import { type Pairs, splitPairs } from "../objects/pairs.ts";
import { quote } from "../print/go-text.ts";

export const label = command({
  name: "label",
  summary: "Add, change or remove labels of objects",
  usage: "[--overwrite] (-f FILE | TYPE NAME) KEY_1=VAL_1 … KEY_N=VAL_N [flags]",
  examples: [
    ["kubectl label pod web-1 tier=front", "Add a label"],
    ["kubectl label --overwrite pod web-1 tier=back", "Change it"],
    ["kubectl label pod web-1 tier-", "Remove it"],
  ],
  flags: metadataFlags("kubectl-label"),
  async run(call) {
    const { resources, pairs } = splitPairs(call.args, "label");
    const changes = parseLabels(pairs);
    checkMetadataFlags(call, resources, changes, "label");
    await changeMetadata(call, resources, changes, {
      field: "labels",
      outcome: (added, removed) =>
        added && removed ? "modified" : added ? "labeled" : removed ? "unlabeled" : "not labeled",
      conflictError: (taken) =>
        new CommandError(
          listed(
            taken.map(
              ([key, value]) => `'${key}' already has a value (${value}), and --overwrite is false`,
            ),
          ),
        ),
    });
  },
});

const listed = (texts: readonly string[]): string =>
  hasLength(texts, 1) ? texts[0] : `[${texts.join(", ")}]`;

/**
 * Parses the arguments "KEY=VALUE" and "KEY-".
 * @throws CommandError
 */
export function parseLabels(specs: readonly string[]): Pairs {
  const set: Record<string, string> = {};
  const remove: string[] = [];
  for (const spec of specs) {
    const [key = "", value, ...more] = spec.split("=");
    if (value === undefined) {
      remove.push(spec.slice(0, -1));
    } else if (more.length > 0) {
      throw new CommandError(`invalid label spec: ${spec}`);
    } else {
      const problems = labelValueErrors(value);
      if (problems.length > 0) {
        throw new CommandError(`invalid label value: ${quote(spec)}: ${problems.join(";")}`);
      }
      set[key] = value;
    }
  }
  if (remove.some((key) => Object.hasOwn(set, key))) {
    throw new CommandError("can not both modify and remove a label in the same command");
  }
  return { set, remove };
}
