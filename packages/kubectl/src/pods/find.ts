import { isNotFound, isPodReady, type LabelSelector, type Pod, type Stored } from "@flotilla/api";
import { isNonEmpty, type NonEmpty, waitFor } from "@flotilla/base";
import type { Call } from "../command.ts";
import { CommandError, formatError } from "../errors.ts";
import { readArguments } from "../objects/arguments.ts";
import type { ResourceInfo } from "../objects/found.ts";
import { readAll } from "../objects/found.ts";
import { select } from "../objects/select.ts";
import { selectorText } from "../objects/selector-text.ts";
import { deadline } from "../wait/deadline.ts";

type FindCall = Pick<Call, "server" | "kinds" | "namespace" | "env">;

const POLL_MS = 200;

/**
 * Reads the object that "web-1", "pod/web-1" or "deployment/web" names.
 * @throws ApiError
 */
export async function namedObject(
  { server, kinds, namespace }: FindCall,
  name: string,
): Promise<ResourceInfo> {
  const requested = await select(
    kinds,
    readArguments([name.includes("/") ? name : `pods/${name}`]),
    { namespace },
  );
  const { found, errors } = await readAll(server, requested);
  if (!isNonEmpty(found)) throw errors[0];
  return found[0];
}

/**
 * Returns the pods of an object, the best ones first. If there are none yet, it waits for one.
 * @throws CommandError if the object has no pods
 */
export async function findPods(
  call: FindCall,
  { kind, object }: ResourceInfo,
  timeoutMs: number,
  what: string,
): Promise<NonEmpty<Stored<Pod>>> {
  if (kind.kind === "Pod") return [object as Stored<Pod>];
  const selector = (
    object["spec"] as { selector?: LabelSelector & Record<string, string> } | undefined
  )?.selector;
  if (!selector) {
    throw new CommandError(
      `cannot ${what} ${kind.kind}: selector for ${kind.kind} not implemented`,
    );
  }
  const isPlain = kind.kind === "Service" || kind.kind === "ReplicationController";
  const labelSelector = selectorText(isPlain ? { matchLabels: selector } : selector);
  const leftMs = deadline(call.env, timeoutMs);
  const { clock, signal } = call.env;
  const polling = { timeoutMs: leftMs(), intervalMs: POLL_MS, signal };
  const pods = await waitFor(clock, polling, async () => {
    const path = `/api/v1/namespaces/${object.metadata.namespace}/pods`;
    const { items = [] } = await call.server.request<{ items?: Stored<Pod>[] }>(path, {
      query: { labelSelector },
    });
    return isNonEmpty(items) ? items : undefined;
  });
  signal.throwIfAborted();
  if (!pods) throw new CommandError("timed out waiting for the condition");
  return pods.sort(byPreference);
}

/** Compares pods by preference. Pods that are ready come first, and among them the oldest. */
function byPreference(a: Stored<Pod>, b: Stored<Pod>): number {
  const rank = (pod: Pod) =>
    Number(!pod.spec?.nodeName) * 4 +
    Number(pod.status?.phase !== "Running") * 2 +
    Number(!isPodReady(pod));
  return (
    rank(a) - rank(b) ||
    Date.parse(a.metadata.creationTimestamp) - Date.parse(b.metadata.creationTimestamp)
  );
}

/** Adds the namespace to a NotFound error, as `kubectl logs` does. */
export const inNamespace = (error: unknown, namespace: string): unknown =>
  isNotFound(error)
    ? new CommandError(
        `error from server (NotFound): ${formatError(error)} in namespace ${JSON.stringify(namespace)}`,
      )
    : error;
