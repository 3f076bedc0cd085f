import { isConflict } from "@flotilla/api";
import { retry, waitFor } from "@flotilla/base";
import { type Call, command } from "../command.ts";
import { CommandError, throwAll } from "../errors.ts";
import { bool, duration, int, text } from "../flags/flag.ts";
import { FILE_FLAGS } from "../objects/files.ts";
import { getResourcePath, type ResourceInfo } from "../objects/found.ts";
import { findTargets } from "../objects/targets.ts";
import { resultPrinter, writeFlags } from "../objects/write.ts";

const POLL_MS = 1000;
/** How long an update is retried on conflicts. */
const RETRY_MS = 5 * 60_000;
const { "field-manager": _, ...WRITE_FLAGS } = writeFlags("");

const FLAGS = {
  ...WRITE_FLAGS,
  ...FILE_FLAGS,
  all: bool("All objects of these types in the namespace."),
  "current-replicas": int(
    "Only scale if there are as many replicas as this. -1 means any number.",
    -1,
  ),
  replicas: int("The desired number of replicas."),
  "resource-version": text("Only scale if this is still the object's version."),
  selector: text("Only objects with these labels.", "l"),
  timeout: duration("How long to wait until there are as many replicas. 0 doesn't wait."),
};
type ScaleCall = Call<typeof FLAGS>;

interface Scale {
  readonly metadata: { readonly resourceVersion: string };
  readonly spec?: { readonly replicas?: number };
  readonly status?: { readonly replicas?: number };
}

export const scale = command({
  name: "scale",
  summary: "Set how many replicas a deployment, replica set or stateful set has",
  usage:
    "[--resource-version=version] [--current-replicas=count] --replicas=COUNT (-f FILE | TYPE NAME)",
  examples: [
    ["kubectl scale deployment web --replicas=3", "Three pods"],
    [
      "kubectl scale deployment web --current-replicas=2 --replicas=3",
      "Three pods, if there are two",
    ],
  ],
  flags: FLAGS,
  required: ["replicas"],
  async run(call) {
    const { flags } = call;
    if (flags.replicas < 0) {
      throw new CommandError(
        "The --replicas=COUNT flag is required, and COUNT must be greater than or equal to 0",
      );
    }
    if (flags["current-replicas"] < -1) {
      throw new CommandError("The --current-replicas must specify an integer of -1 or greater");
    }

    const { found, errors } = await findTargets(call, call.args, {
      selectAllByDefault: flags.all,
      selector: flags.selector,
    });
    if (flags["resource-version"] !== "" && found.length > 1) {
      throw new CommandError("cannot use --resource-version with multiple resources");
    }
    if (found.length === 0) {
      throwAll(errors);
      throw new CommandError("no objects passed to scale");
    }

    const report = await resultPrinter(call);
    for (const each of found) {
      const replicas = flags["dry-run"] === "client" ? flags.replicas : await scaleOne(call, each);
      const builtIn = ["apps", ""].includes(each.kind.group);
      report(
        builtIn
          ? { ...each.object, spec: { ...(each.object["spec"] as object), replicas } }
          : each.object,
        "scaled",
      );
    }
    throwAll(errors);
  },
});

/** @returns how many replicas the server has accepted */
async function scaleOne(call: ScaleCall, found: ResourceInfo): Promise<number> {
  const { flags, server, env } = call;
  const path = getResourcePath(found, "scale");
  const query = flags["dry-run"] === "server" ? { dryRun: "All" } : {};
  const conditional = flags["current-replicas"] !== -1 || flags["resource-version"] !== "";

  const options = { timeoutMs: RETRY_MS, intervalMs: POLL_MS, isRetriable: isConflict };
  return retry(env.clock, options, async () => {
    const body = conditional
      ? await checkedScale(call, path)
      : { spec: { replicas: flags.replicas } };
    const type = conditional ? {} : { contentType: "application/merge-patch+json" };
    const response = await server.request<Scale>(path, {
      method: conditional ? "PUT" : "PATCH",
      body,
      query,
      ...type,
    });

    if (flags.timeout > 0 && flags["dry-run"] === "none") await waitForReplicas(call, path);
    return response.spec?.replicas ?? 0;
  });
}

/** Checks the preconditions against the current Scale, and returns the updated one. */
async function checkedScale({ flags, server }: ScaleCall, path: string): Promise<Scale> {
  const now = await server.request<Scale>(path);
  const replicas = now.spec?.replicas ?? 0;
  if (flags["current-replicas"] !== -1 && replicas !== flags["current-replicas"]) {
    throw new CommandError(`Expected replicas to be ${flags["current-replicas"]}, was ${replicas}`);
  }
  const { resourceVersion } = now.metadata;
  if (flags["resource-version"] !== "" && flags["resource-version"] !== resourceVersion) {
    throw new CommandError(
      `Expected resource version to be ${flags["resource-version"]}, was ${resourceVersion}`,
    );
  }
  return { ...now, spec: { ...now.spec, replicas: flags.replicas } };
}

async function waitForReplicas({ flags, server, env }: ScaleCall, path: string): Promise<void> {
  const polling = { timeoutMs: flags.timeout, intervalMs: POLL_MS, signal: env.signal };
  const isDone = await waitFor(env.clock, polling, async () => {
    const { spec, status } = await server.request<Scale>(path);
    return (spec?.replicas ?? 0) !== flags.replicas || (status?.replicas ?? 0) === flags.replicas;
  });
  env.signal.throwIfAborted();
  if (!isDone) throw new CommandError("timed out waiting for the condition");
}
