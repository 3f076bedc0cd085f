import { isApiError, isNotFound, type Pod } from "@flotilla/api";
import { sleep, waitFor } from "@flotilla/base";
import { type Call, command } from "../../command.ts";
import {
  AggregateCommandError,
  CommandError,
  formatError,
  PlainError,
  throwAll,
} from "../../errors.ts";
import { bool, duration, int, text } from "../../flags/flag.ts";
import type { ResourceInfo } from "../../objects/found.ts";
import { deadline } from "../../wait/deadline.ts";
import { createReporter, NODE_FLAGS, resolveNodes, setCordon } from "./cordon.ts";
import { podsForDeletion } from "./drained-pods.ts";

const RETRY_MS = 5000;
const POLL_MS = 1000;

const FLAGS = {
  ...NODE_FLAGS,
  "delete-emptydir-data": bool("Also remove pods with emptyDir volumes, whose content is lost."),
  "disable-eviction": bool("Delete pods instead of evicting them, bypassing PodDisruptionBudgets."),
  force: bool("Also remove pods that have no controller."),
  "grace-period": int("The termination grace period in seconds. -1 uses the pod's own.", -1),
  "ignore-daemonsets": bool("Leave the pods of daemon sets where they are."),
  "pod-selector": text("Only remove pods with these labels."),
  timeout: duration("How long to try. 0 means no timeout."),
};
export type DrainCall = Call<typeof FLAGS>;

export const drain = command({
  name: "drain",
  summary: "Drain nodes in preparation for maintenance",
  usage: "NODE",
  examples: [
    ["kubectl drain worker1 --ignore-daemonsets", "All pods except for those of daemon sets"],
  ],
  flags: FLAGS,
  async run(call) {
    const { printErr } = call;
    const nodes = await resolveNodes(call, "drain NODE");
    await setCordon(call, nodes, { cordoned: true });
    const report = await createReporter(call);
    const pending: { name: string; error: unknown }[] = [];
    for (const node of nodes) {
      try {
        await drainNode(call, node);
        report(node.object, "drained");
      } catch (error) {
        printErr(
          `error: unable to drain node ${JSON.stringify(node.name)} due to error: ${formatError(error)}, continuing command...\n`,
        );
        pending.push({ name: node.name, error });
      }
    }
    if (pending.length === 0) return;
    printErr(
      `There are pending nodes to be drained:\n${pending.map(({ name }) => ` ${name}\n`).join("")}`,
    );
    throwAll(pending.map(({ error }) => new PlainError(formatError(error))));
  },
});

async function drainNode(call: DrainCall, node: ResourceInfo): Promise<void> {
  const { flags, print, printErr } = call;
  const { pods, warnings, errors } = await podsForDeletion(call, node.name);
  if (errors.length > 0) {
    throw new AggregateCommandError(errors.map((error) => new CommandError(error)));
  }
  if (warnings.length > 0) printErr(`Warning: ${warnings.join("; ")}\n`);
  if (flags["dry-run"] === "client") {
    return pods.forEach(
      ({ metadata }) =>
        void print(`evicting pod ${metadata.namespace}/${metadata.name} (dry run)\n`),
    );
  }
  const remainingMs = deadline(call.env, flags.timeout);
  const results = await Promise.allSettled(pods.map((pod) => remove(call, pod, remainingMs)));
  const failed = results
    .filter((result) => result.status === "rejected")
    .map(({ reason }) => reason);
  if (failed.length > 0) throw new AggregateCommandError(failed);
}

/** Evicts a pod, retrying while a PodDisruptionBudget blocks it, and waits until it is deleted. */
async function remove(call: DrainCall, pod: Pod, remainingMs: () => number): Promise<void> {
  const { flags, server, env, print, printErr } = call;
  const { name, namespace, uid } = pod.metadata;
  const path = `/api/v1/namespaces/${namespace}/pods/${name}`;
  const id = `pods/${JSON.stringify(name)} -n ${JSON.stringify(namespace)}`;
  const dry = flags["dry-run"] === "server";
  const evicts = !flags["disable-eviction"];

  const deleteOptions = {
    ...(flags["grace-period"] < 0 ? {} : { gracePeriodSeconds: flags["grace-period"] }),
    ...(dry ? { dryRun: ["All"] } : {}),
  };
  const eviction = {
    apiVersion: "policy/v1",
    kind: "Eviction",
    metadata: { name, namespace },
    deleteOptions,
  };

  for (;;) {
    if (evicts) print(`evicting pod ${namespace}/${name}${dry ? " (server dry run)" : ""}\n`);
    if (remainingMs() <= 0) {
      throw new CommandError(
        `error when evicting ${id}: global timeout reached: ${flags.timeout / 1000}s`,
      );
    }
    try {
      if (evicts) {
        await server.request(`${path}/eviction`, { method: "POST", body: eviction });
      } else {
        await server.request(path, {
          method: "DELETE",
          body: { apiVersion: "v1", kind: "DeleteOptions", ...deleteOptions },
        });
      }
      break;
    } catch (error) {
      if (isNotFound(error)) return;
      if (!isApiError(error, "TooManyRequests")) {
        throw new CommandError(`error when evicting ${id}: ${formatError(error)}`, 1, {
          cause: error,
        });
      }
      printErr(`error when evicting ${id} (will retry after 5s): ${formatError(error)}\n`);
      await sleep(env.clock, RETRY_MS, env.signal);
    }
  }
  if (dry) return;

  const isDeleted = async () => {
    const now = await server
      .request<Pod>(path)
      .catch((error) => (isNotFound(error) ? undefined : Promise.reject(error)));
    return now?.metadata.uid !== uid;
  };
  const polling = { timeoutMs: remainingMs(), intervalMs: POLL_MS, signal: env.signal };
  if (!(await waitFor(env.clock, polling, isDeleted))) {
    env.signal.throwIfAborted();
    throw new CommandError(
      `error when waiting for pod ${JSON.stringify(name)} in namespace ${JSON.stringify(namespace)} to terminate: global timeout reached: ${flags.timeout / 1000}s`,
    );
  }

  (await createReporter(call))(
    { ...pod, apiVersion: "v1", kind: "Pod" },
    evicts ? "evicted" : "deleted",
  );
}
