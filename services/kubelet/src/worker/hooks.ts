import type { Container, Pod } from "@flotilla/api";
import { joinHostPort, sleep } from "@flotilla/base";
import { messageOf } from "../errors.ts";
import type { ProbeTarget } from "../probes/handler.ts";
import { httpGet, NOT_HTTPS } from "../probes/network.ts";
import { type HttpTarget, httpTarget } from "../probes/targets.ts";
import type { Kit } from "./kit.ts";

export type Hook = NonNullable<NonNullable<Container["lifecycle"]>["preStop"]>;

/** Runs a lifecycle hook and waits for its end. @throws Error if it fails */
export async function runHook(
  kit: Pick<Kit, "clock" | "events" | "runtime">,
  hook: Hook,
  { pod, container, containerId, podIP }: ProbeTarget & { pod: Pod },
  limit_ms: number,
): Promise<void> {
  if (hook.exec) {
    const command = hook.exec.command ?? [];
    const result = await kit.runtime.execSync(containerId, command, Math.ceil(limit_ms / 1000));
    if (result.exitCode === 0) return;
    const output = Buffer.concat([result.stdout, result.stderr]).toString("utf8");
    throw new Error(`command '${command.join(" ")}' exited with ${result.exitCode}: ${output}`);
  }
  if (hook.httpGet) {
    const target = httpTarget(hook.httpGet, container, podIP, "lifecycle");
    if (!target) throw new Error("couldn't find port for hook");
    await request(kit, pod, target, limit_ms);
    return;
  }
  // The API only accepts this field for the sake of old manifests. Upstream has never carried it out.
  if (hook.tcpSocket) throw new Error("Cannot run handler: invalid handler: tcpSocket");
  if (hook.sleep) await sleep(kit.clock, Math.min(Number(hook.sleep.seconds) * 1000, limit_ms));
}

/** Old kubelets ignored the scheme of hooks, so manifests may name HTTPS for a server that only has HTTP. It is asked again then. */
async function request(kit: Pick<Kit, "events">, pod: Pod, target: HttpTarget, limit_ms: number): Promise<void> {
  try {
    await httpGet(target, limit_ms);
  } catch (error) {
    if (!messageOf(error).endsWith(NOT_HTTPS)) throw error;
    // Credentials must not travel without encryption.
    const headers = Object.fromEntries(Object.entries(target.headers).filter(([name]) => name.toLowerCase() !== "authorization"));
    await httpGet({ ...target, scheme: "http", headers }, limit_ms).catch(() => Promise.reject(error));
    const message = `request to HTTPS lifecycle hook ${joinHostPort(target.host, target.port)} got HTTP response, retry with HTTP succeeded`;
    kit.events.emit(pod, "Warning", "LifecycleHTTPFallback", message);
  }
}
