import { type KubeObject, labelValueErrors, type Node, type Taint } from "@flotilla/api";
import { qualifiedNameErrors } from "@flotilla/api/names.ts";
import { isNonEmpty, type NonEmpty } from "@flotilla/base";
import { differences } from "../../apply/client-side.ts";
import { type Call, command } from "../../command.ts";
import { CommandError, throwAll, usageError } from "../../errors.ts";
import { bool, text } from "../../flags/flag.ts";
import { findTargets } from "../../objects/targets.ts";
import {
  patchObject,
  resultPrinter,
  VALIDATE,
  writeFlags,
  writeQuery,
} from "../../objects/write.ts";
import { quote } from "../../print/go-text.ts";

const FLAGS = {
  ...writeFlags("kubectl-taint"),
  ...VALIDATE,
  all: bool("All nodes."),
  overwrite: bool("Also change taints that exist already."),
  selector: text("Only nodes with these labels.", "l"),
};
type TaintCall = Call<typeof FLAGS>;

const EFFECTS = ["NoSchedule", "PreferNoSchedule", "NoExecute"];
const isTaint = (arg: string): boolean => /[=:]|-$/.test(arg);

export const taint = command({
  name: "taint",
  summary: "Update the taints on nodes",
  usage: "NODE NAME KEY_1=VAL_1:TAINT_EFFECT_1 ... KEY_N=VAL_N:TAINT_EFFECT_N",
  examples: [
    [
      "kubectl taint nodes worker1 owner=me:NoSchedule",
      "Only pods that tolerate the taint may start there",
    ],
    ["kubectl taint nodes worker1 owner-", "Remove it"],
  ],
  flags: FLAGS,
  async run(call) {
    const { args, flags, server } = call;
    const first = args.findIndex(isTaint);
    const resources = first < 0 ? args : args.slice(0, first);
    const specs = args.slice(resources.length);
    const stray = specs.find((arg) => !isTaint(arg));
    if (stray !== undefined) {
      throw new CommandError(`all resources must be specified before taint changes: ${stray}`);
    }
    if (!isNonEmpty(resources)) {
      throw new CommandError("one or more resources must be specified as <resource> <name>");
    }
    if (specs.length === 0) throw new CommandError("at least one taint update is required");

    const changes = parseTaints(specs, call.path);
    await check(call, resources, changes);

    const names = flags.all || flags.selector !== "" ? [] : resources.slice(1);
    const withoutFiles = { ...call, flags: { ...flags, filename: [], recursive: false } };
    const { found, errors } = await findTargets(withoutFiles, ["nodes", ...names], {
      all: flags.all,
      selector: flags.selector,
    });

    const report = await resultPrinter(call);
    for (const each of found) {
      const { outcome, taints } = applyTaintChanges(each.object as Node, changes, flags.overwrite);
      const object: KubeObject = {
        ...each.object,
        spec: { ...(each.object["spec"] as object), taints },
      };
      if (flags["dry-run"] === "client") {
        report(object, outcome);
      } else {
        report(
          await patchObject(server, each, "strategic", differences(each, object), writeQuery(call)),
          outcome,
        );
      }
    }
    throwAll(errors);
  },
});

interface Changes {
  readonly add: readonly Taint[];
  readonly remove: readonly Taint[];
}

async function check(
  { flags, kinds }: TaintCall,
  resources: Readonly<NonEmpty<string>>,
  { add, remove }: Changes,
): Promise<void> {
  const type = resources[0].toLowerCase();
  const { kind } = await kinds.named(type);
  if (kind !== "Node") {
    throw new CommandError(`invalid resource type ${type}, only node types are supported`);
  }
  const both = add
    .flatMap((taint) => remove.filter((each) => matches(taint, each)))
    .map(({ key, effect }) => `${key}=${effect}`);
  if (both.length > 0) {
    throw new CommandError(
      `can not both modify and remove the following taint(s) in the same command: ${both.join(", ")}`,
    );
  }
  if (flags.all && flags.selector !== "") {
    throw new CommandError("setting 'all' parameter with a non empty selector is prohibited");
  }
  if (!flags.all && flags.selector === "" && resources.length < 2) {
    throw new CommandError(
      "at least one resource name must be specified since 'all' parameter is not set",
    );
  }
}

/** Returns whether the second taint, whose effect is optional, matches the first. */
const matches = (taint: Taint, { key, effect }: Taint): boolean =>
  taint.key === key && (effect === "" || taint.effect === effect);

function parseTaints(specs: readonly string[], path: string): Changes {
  const add: Taint[] = [];
  const remove: Taint[] = [];
  for (const spec of specs) {
    if (spec.endsWith("-")) {
      remove.push(parseTaint(spec.slice(0, -1), path));
      continue;
    }
    const taint = parseTaint(spec, path);
    if (taint.effect === "") throw usageError(path, `invalid taint spec: ${spec}`);
    if (add.some((each) => matches(each, taint))) {
      throw usageError(
        path,
        `duplicated taints with the same key and effect: {${taint.key} ${taint.value ?? ""} ${taint.effect} <nil>}`,
      );
    }
    add.push(taint);
  }
  return { add, remove };
}

function parseTaint(spec: string, path: string): Taint {
  const [pair = "", effect = "", ...more] = spec.split(":");
  const [key = "", value = "", ...rest] = spec.includes(":") ? pair.split("=") : [pair];
  const invalid = (why = "") => usageError(path, `invalid taint spec: ${spec}${why}`);
  if (more.length > 0 || rest.length > 0) throw invalid();
  if (spec.includes(":") && !EFFECTS.includes(effect)) {
    throw usageError(path, `invalid taint effect: ${effect}, unsupported taint effect`);
  }
  const problems = [...labelValueErrors(value), ...qualifiedNameErrors(key)];
  if (problems.length > 0) throw invalid(`, ${problems.join("; ")}`);
  return { key, effect, ...(value === "" ? {} : { value }) };
}

function applyTaintChanges(
  { metadata, spec }: Node,
  { add, remove }: Changes,
  overwrite: boolean,
): { outcome: string; taints: Taint[] } {
  const before = spec?.taints ?? [];
  const taken = add
    .filter((taint) => before.some((each) => matches(each, taint)))
    .map(({ key }) => key);
  if (taken.length > 0 && !overwrite) {
    throw new CommandError(
      `node ${metadata.name} already has ${taken.join(",")} taint(s) with same effect(s) and --overwrite is false`,
    );
  }

  let taints: Taint[] = [
    ...add,
    ...before.filter((taint) => !add.some((each) => matches(taint, each))),
  ];
  const added = taints.length !== before.length;

  let removed = false;
  const errors: CommandError[] = [];
  for (const taint of remove) {
    const rest = taints.filter((each) => !matches(each, taint));
    removed = rest.length < taints.length;
    taints = rest;
    if (removed) continue;
    const name = taint.key + (taint.effect === "" ? "" : `:${taint.effect}`);
    errors.push(new CommandError(`taint ${quote(name)} not found`));
  }
  throwAll(errors);

  return {
    taints,
    outcome: overwrite || (added && removed) ? "modified" : added ? "tainted" : "untainted",
  };
}
