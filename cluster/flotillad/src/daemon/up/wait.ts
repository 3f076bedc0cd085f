import { request } from "node:https";
import type { Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import { isApiError, isConditionTrue, type Node as KubeNode, Nodes } from "@flotilla/api";
import { type Clock, familyOf, joinHostPort, sleep } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import { connectInside } from "@flotilla/forwarding/tunnel.ts";
import { decode, encode, RECURSION_DESIRED } from "dns-packet";
import { ComponentFailure } from "../../nodes/index.ts";

const API_PORT = 6443;

/** Somebody stops or removes the cluster while it is still being started. */
export class Interrupted extends Error {
  constructor() {
    super("startup was aborted, because the cluster is being stopped or removed");
  }
}

/** Repeats `attempt` until it returns something. @throws Error at the deadline, with the last attempt's error */
export async function until<T>(
  clock: Clock,
  deadline_ms: number,
  pause_ms: number,
  attempt: () => Promise<T | undefined>,
  /** Called before each attempt. It rejects if there is no use in waiting any longer. */
  hopeless: () => Promise<void> = async () => {},
): Promise<T> {
  let why = "no answer";
  for (;;) {
    await hopeless();
    try {
      const result = await attempt();
      if (result !== undefined) return result;
    } catch (error) {
      why = (error as Error).message;
    }
    if (clock.monotonic() >= deadline_ms) throw new Error(`timed out; last error: ${why}`);
    await sleep(clock, pause_ms);
  }
}

/**
 * Repeats requests to the API while its servers are too busy for them, or have just ended. Other errors are passed on at once.
 * @param ask may be called several times, also if an earlier call has had an effect
 */
export async function answered<T>(clock: Clock, deadline_ms: number, ask: () => Promise<T>, hopeless?: () => Promise<void>): Promise<T> {
  const attempt = async () => {
    try {
      return { value: await ask() };
    } catch (error) {
      if (isApiError(error, "ServiceUnavailable", "Timeout", "ServerTimeout", "TooManyRequests")) throw error;
      return { error };
    }
  };
  const result = await until(clock, deadline_ms, 500, attempt, hopeless);
  if ("error" in result) throw result.error;
  return result.value;
}

/** Asks an API server whether it is ready, over `socket` if one is given. Rejects with the reason if it isn't. */
export function readyz(host: string, port: number, ca: string, socket?: Socket): Promise<true | undefined> {
  return new Promise((resolve, reject) => {
    const through = socket && { createConnection: () => connectTls({ socket, host, ca }) };
    const req = request({ host, port, path: "/readyz", ca, timeout: 2000, ...(through ?? { agent: false }) }, (response) => {
      response.resume();
      if (response.statusCode === 200) resolve(true);
      else reject(new Error(`/readyz returned ${response.statusCode}`));
    });
    req.on("timeout", () => req.destroy(new Error("/readyz: no response in 2 s")));
    req.on("error", reject);
    req.end();
  });
}

/** Asks the API server of one particular control plane whether it is ready. */
export async function readyInside(forwardSocket: string, address: string, ca: string): Promise<true | undefined> {
  const socket = await connectInside(forwardSocket, `${address}:${API_PORT}`);
  return readyz(address, API_PORT, ca, socket);
}

const isReady = (node: KubeNode): boolean => isConditionTrue(node.status?.conditions, "Ready");

/** Waits until the nodes with these names are Ready. Reports the progress through `say`. */
export async function nodesReady(
  client: ApiClient,
  clock: Clock,
  names: readonly string[],
  deadline_ms: number,
  say: (message: string) => void,
  hopeless: () => Promise<void>,
): Promise<void> {
  let missing: string[] = [...names];
  const look = async () => {
    const { items } = await client.list(Nodes, { resourceVersion: "0" });
    const ready = new Set(items.filter(isReady).map((node) => node.metadata.name));
    missing = names.filter((name) => !ready.has(name));
    say(`Nodes Ready: ${names.length - missing.length} of ${names.length}`);
    return missing.length === 0 ? true : undefined;
  };
  await until(clock, deadline_ms, 150, look, hopeless).catch((error) => {
    if (error instanceof ComponentFailure || error instanceof Interrupted) throw error;
    throw new Error(`${missing.join(", ")} not Ready (${(error as Error).message}); see \`flotilla logs kubelet@${missing[0]}\``, {
      cause: error,
    });
  });
}

/** Asks a DNS server inside the cluster, over TCP (RFC 1035, section 4.2.2), for the addresses of a name in the server's IP family. */
export async function askDns(forwardSocket: string, server: string, name: string): Promise<string[] | undefined> {
  const socket = await connectInside(forwardSocket, joinHostPort(server, 53));
  const type = familyOf(server) === "IPv6" ? "AAAA" : "A";
  try {
    const question = encode({ type: "query", id: 1, flags: RECURSION_DESIRED, questions: [{ type, name }] });
    const size = Buffer.alloc(2);
    size.writeUInt16BE(question.length);
    socket.write(Buffer.concat([size, question]));
    socket.setTimeout(1000, () => socket.destroy(new Error("DNS: no response in 1 s")));
    let seen = Buffer.alloc(0);
    for await (const chunk of socket) {
      seen = Buffer.concat([seen, chunk as Buffer]);
      if (seen.length < 2 || seen.length < 2 + seen.readUInt16BE(0)) continue;
      const answers = decode(seen.subarray(2)).answers ?? [];
      const found = answers.flatMap((a) => (a.type === type ? [a.data as string] : []));
      return found.length > 0 ? found : undefined;
    }
    return undefined;
  } finally {
    socket.destroy();
  }
}
