import { isNotFound } from "@flotilla/api";
import { waitFor } from "@flotilla/base";
import { type Call, command } from "../command.ts";
import { CommandError, throwAll } from "../errors.ts";
import { bool, duration, repeated, text } from "../flags/flag.ts";
import { FILE_FLAGS } from "../objects/files.ts";
import { type ResourceInfo, readOne } from "../objects/found.ts";
import { findTargets, type Targets } from "../objects/targets.ts";
import { resultPrinter } from "../objects/write.ts";
import { OUTPUT_FLAGS } from "../print/output.ts";
import { parseWaitCondition, type Test } from "../wait/conditions.ts";
import { deadline } from "../wait/deadline.ts";
import { until } from "../wait/until.ts";

const POLL_MS = 500;
const WEEK_MS = 7 * 24 * 3600 * 1000;

const FLAGS = {
  ...OUTPUT_FLAGS,
  ...FILE_FLAGS,
  all: bool("All objects of these types in the namespace."),
  "all-namespaces": bool("The objects of all namespaces.", "A"),
  "field-selector": text("Only objects with these fields."),
  for: repeated(
    "What to wait for: create, delete, condition=NAME[=VALUE] or jsonpath='{PATH}'[=VALUE].",
  ),
  selector: text("Only objects with these labels.", "l"),
  timeout: duration("How long to wait. 0 checks once, and a negative value means a week.", 30_000),
};
type WaitCall = Call<typeof FLAGS>;

export const wait = command({
  name: "wait",
  summary: "Wait until objects are in a certain state",
  usage:
    "([-f FILENAME] | resource.group/resource.name | resource.group [(-l label | --all)]) [--for=create|--for=delete|--for condition=available|--for=jsonpath='{}'[=value]]",
  examples: [
    ["kubectl wait --for=condition=Ready pod/web-1", "Until a pod is ready"],
    [
      "kubectl wait --for=jsonpath='{.status.phase}'=Running pod/web-1",
      "Until a field has a certain value",
    ],
    [
      "kubectl wait --for=delete pod/web-1 --timeout=60s",
      "Until a pod is gone, for at most a minute",
    ],
  ],
  flags: FLAGS,
  async run(call) {
    const { flags, env } = call;
    const requested = flags.for.map((text) =>
      /^(create|delete)$/i.test(text) ? text.toLowerCase() : parseWaitCondition(text),
    );
    if (requested.length === 0) throw new CommandError("unrecognized condition: []");

    const report = await resultPrinter({ ...call, flags: { ...flags, "dry-run": "none" } });
    const leftMs = deadline(env, flags.timeout < 0 ? WEEK_MS : flags.timeout || 1);
    if (requested.includes("create")) await waitForCreation(call, leftMs);

    const { found, errors } = await targets(call);
    const otherErrors = requested.includes("delete")
      ? errors.filter((error) => !isNotFound(error))
      : errors;
    for (const each of found) {
      for (const condition of requested) {
        const object =
          condition === "create"
            ? each.object
            : condition === "delete"
              ? await waitForDeletion(call, each, leftMs)
              : await waitForCondition(call, each, condition as Test, leftMs); // only tests are left
        report(object, "condition met");
      }
    }

    throwAll(otherErrors);
    if (found.length === 0 && !requested.includes("delete")) {
      throw new CommandError("no matching resources found");
    }
  },
});

const targets = (call: WaitCall): Promise<Targets> =>
  findTargets(call, call.args, {
    all: call.flags.all,
    allNamespaces: call.flags["all-namespaces"],
    selector: call.flags.selector,
    fieldSelector: call.flags["field-selector"],
  });

const timeoutError = ({ kind, name }: ResourceInfo) =>
  new CommandError(`timed out waiting for the condition on ${kind.resource}/${name}`);
const unmet = ({ kind, name }: ResourceInfo) =>
  new CommandError(`condition not met for ${kind.resource}/${name}`);

async function waitForCreation(call: WaitCall, leftMs: () => number): Promise<void> {
  const { clock, signal } = call.env;
  // No check starts after the timeout.
  const polling = { timeoutMs: leftMs() - POLL_MS, intervalMs: POLL_MS, signal };
  const exists = await waitFor(clock, polling, async () => {
    const { found, errors } = await targets(call);
    const otherErrors = errors.filter((error) => !isNotFound(error));
    throwAll(otherErrors);
    return found.length > 0 && errors.length === 0;
  });
  signal.throwIfAborted();
  if (!exists) throw new CommandError("timed out waiting for the condition");
}

async function waitForDeletion(
  call: WaitCall,
  found: ResourceInfo,
  leftMs: () => number,
): Promise<ResourceInfo["object"]> {
  const { flags, server } = call;
  if (flags.timeout === 0) {
    const object = await readOne(server, found).catch((error) =>
      isNotFound(error) ? undefined : Promise.reject(error),
    );
    if (object) throw unmet(found);
    return found.object;
  }
  if (!(await until(call, found, leftMs(), (object) => (object ? undefined : true)))) {
    throw timeoutError(found);
  }
  return found.object;
}

async function waitForCondition(
  call: WaitCall,
  found: ResourceInfo,
  test: Test,
  leftMs: () => number,
): Promise<ResourceInfo["object"]> {
  if (call.flags.timeout === 0) {
    const object = await readOne(call.server, found);
    if (!test(object)) throw unmet(found);
    return object;
  }
  const object = await until(call, found, leftMs(), (now) => {
    if (!now) return "gone";
    return test(now) ? now : undefined;
  });
  if (object === "gone") {
    throw await readOne(call.server, found).then(
      () => timeoutError(found),
      (error) => error,
    );
  }
  if (!object) throw timeoutError(found);
  return { apiVersion: found.object.apiVersion, kind: found.object.kind, ...object };
}
