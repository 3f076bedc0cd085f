import type { Container } from "@flotilla/api";
import { joinHostPort, sleep } from "@flotilla/base";
import { formatError } from "../errors.ts";
import { describePod, type Pod } from "../pods/pod.ts";
import { NOT_HTTPS, type ProbeTarget } from "../probes/handler.ts";
import { type HttpTarget, httpTarget, unknownPortMessage } from "../probes/targets.ts";
import type { WorkerDeps } from "./deps.ts";

export type Hook = NonNullable<NonNullable<Container["lifecycle"]>["preStop"]>;

/**
 * The maximum size of a hook's output. It becomes part of the pod's status, which the API server
 * would reject if it were huge.
 */
const MAX_OUTPUT_BYTES = 10 * 1024;

/** A hook's timeout in milliseconds, or a signal that aborts it. */
type Limit = number | AbortSignal;

/**
 * Runs a lifecycle hook to completion.
 * @throws Error with upstream's message if it fails
 */
export async function runHook(
  deps: Pick<WorkerDeps, "clock" | "events" | "host" | "runtime">,
  hook: Hook,
  { pod, container, containerId, podIP }: ProbeTarget & { pod: Pod },
  limit: Limit,
): Promise<void> {
  const failure = (what: string, why: string) =>
    new Error(
      `${what} for Container "${container.name}" in Pod "${describePod(pod)}" failed - error: ${why}`,
    );

  if (hook.exec) {
    const command = hook.exec.command ?? [];
    const why = await execute(
      deps,
      containerId,
      command,
      typeof limit === "number" ? Math.ceil(limit / 1000) : 0,
    );
    if (why !== undefined) throw failure(`Exec lifecycle hook ([${command.join(" ")}])`, why);
  } else if (hook.httpGet) {
    const what = `HTTP lifecycle hook (${hook.httpGet.path ?? ""})`;
    const target = httpTarget(hook.httpGet, container, podIP, "lifecycle");
    if (!target) throw failure(what, unknownPortMessage(hook.httpGet.port));
    await request(deps, pod, target, limit).catch((error) =>
      Promise.reject(failure(what, formatError(error))),
    );
  } else if (hook.sleep) {
    const sleepMs = Number(hook.sleep.seconds) * 1000;
    await (typeof limit === "number"
      ? sleep(deps.clock, Math.min(sleepMs, limit))
      : sleep(deps.clock, sleepMs, limit));
  } else if (hook.tcpSocket) {
    // The API only accepts this field for backward compatibility. Upstream has never implemented
    // it.
    throw new Error("Cannot run handler: invalid handler: tcpSocket");
  }
}

/**
 * Runs a command in a container. Returns why it has failed and what it has written, or undefined if
 * it has succeeded.
 */
async function execute(
  deps: Pick<WorkerDeps, "runtime">,
  id: string,
  command: string[],
  timeoutSeconds: number,
): Promise<string | undefined> {
  const getText = (...outputs: Uint8Array[]) =>
    Buffer.concat(outputs).toString("utf8", 0, MAX_OUTPUT_BYTES);
  try {
    const { exitCode, stdout, stderr } = await deps.runtime.execSync(id, command, timeoutSeconds);
    if (exitCode === 0) return undefined;
    return `command '${command.join(" ")}' exited with ${exitCode}: ${getText(stderr)}, message: ${JSON.stringify(getText(stdout, stderr))}`;
  } catch (error) {
    return `${formatError(error)}, message: ""`;
  }
}

/**
 * Sends the request of an HTTP hook. Old kubelets ignored the scheme of hooks, so manifests may
 * specify HTTPS for an HTTP-only server. The request falls back to HTTP then.
 */
async function request(
  deps: Pick<WorkerDeps, "events" | "host">,
  pod: Pod,
  target: HttpTarget,
  limit: Limit,
): Promise<void> {
  try {
    await deps.host.probeClient.httpGet(target, limit);
  } catch (error) {
    if (!formatError(error).endsWith(NOT_HTTPS)) throw error;
    // Credentials must not be sent in plaintext.
    const headers = Object.fromEntries(
      Object.entries(target.headers).filter(([name]) => name.toLowerCase() !== "authorization"),
    );
    await deps.host.probeClient
      .httpGet({ ...target, scheme: "http", headers }, limit)
      .catch(() => Promise.reject(error));
    const message = `request to HTTPS lifecycle hook ${joinHostPort(target.host, target.port)} got HTTP response, retry with HTTP succeeded`;
    deps.events.emit(pod, "Warning", "LifecycleHTTPFallback", message);
  }
}
