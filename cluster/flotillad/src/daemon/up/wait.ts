import { request } from "node:https";
import type { Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import { isApiError, isConditionTrue, type Node as KubeNode, Nodes } from "@flotilla/api";
import { REAL_NODES } from "@flotilla/api/hollow.ts";
import { type Clock, getIpFamily, joinHostPort, waitFor } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import type { ClusterSpec } from "@flotilla/cluster-spec";
import type { Steps } from "@flotilla/control";
import { connectInside } from "@flotilla/forwarding/tunnel.ts";
import { decode, encode, RECURSION_DESIRED } from "dns-packet";
import { ComponentFailedError } from "../../nodes/index.ts";

const API_PORT = 6443;

/** The options of every operation that starts nodes and waits for them. */
export interface Startup {
  steps: Steps;
  timeoutMs: number;
  /** Aborts when the cluster is stopped. */
  signal: AbortSignal;
}

/** Thrown when the cluster is stopped or removed during startup. */
export class StartupAbortedError extends Error {
  constructor() {
    super("startup was aborted, because the cluster is being stopped or removed");
  }
}

/**
 * Calls `waitFor` for a step of a startup, where an attempt that throws only means "not yet".
 * @throws Error at the deadline, with the last attempt's error
 */
export async function waitThroughErrors<T>(
  clock: Clock,
  deadlineMs: number,
  intervalMs: number,
  attempt: () => Promise<T | undefined>,
  /** Called before each attempt. It rejects to abort the wait. */
  checkAbort: () => Promise<void> = async () => {},
): Promise<T> {
  let why = "no response";
  const timeoutMs = deadlineMs - clock.monotonic();
  const result = await waitFor<T>(clock, { timeoutMs, intervalMs }, async () => {
    await checkAbort();
    try {
      return await attempt();
    } catch (error) {
      why = (error as Error).message;
      return undefined;
    }
  });
  if (result === undefined) throw new Error(`timed out; last error: ${why}`);
  return result;
}

/**
 * Retries API requests while the servers or the user's webhooks are overloaded or unavailable.
 * Other errors are thrown immediately.
 * @param send must be idempotent: it may be retried even if an earlier call took effect
 */
export async function retryUnavailable<T>(
  clock: Clock,
  deadlineMs: number,
  send: () => Promise<T>,
  checkAbort?: () => Promise<void>,
): Promise<T> {
  const attempt = async () => {
    try {
      return { value: await send() };
    } catch (error) {
      if (isApiError(error, "ServiceUnavailable", "Timeout", "ServerTimeout", "TooManyRequests")) {
        throw error;
      }
      if (
        isApiError(error) &&
        /^(etcdserver|rpc error): |failed calling webhook/.test(error.message)
      ) {
        throw error;
      }
      return { error };
    }
  };
  const result = await waitThroughErrors(clock, deadlineMs, 500, attempt, checkAbort);
  if ("error" in result) throw result.error;
  return result.value;
}

/**
 * Calls an API server's /readyz, over `socket` if provided. Rejects with the reason if it isn't
 * ready.
 */
export function readyz(
  host: string,
  port: number,
  ca: string,
  socket?: Socket,
): Promise<true | undefined> {
  return new Promise((resolve, reject) => {
    const tls = { host, ca, servername: "kubernetes" };
    const through = socket && { createConnection: () => connectTls({ ...tls, socket }) };
    const req = request(
      { ...tls, port, path: "/readyz", timeout: 2000, ...(through ?? { agent: false }) },
      (response) => {
        response.resume();
        if (response.statusCode === 200) {
          resolve(true);
        } else {
          reject(new Error(`/readyz returned ${response.statusCode}`));
        }
      },
    );
    req.on("timeout", () => req.destroy(new Error("/readyz: no response in 2 s")));
    req.on("error", reject);
    req.end();
  });
}

/** Calls /readyz on one control plane node's API server, bypassing the load balancer. */
export async function readyzOnNode(
  forwardSocket: string,
  address: string,
  ca: string,
): Promise<true | undefined> {
  const socket = await connectInside(forwardSocket, `${address}:${API_PORT}`);
  return readyz(address, API_PORT, ca, socket);
}

const isReady = (node: KubeNode): boolean => isConditionTrue(node.status?.conditions, "Ready");

const lacksOnlyNetwork = ({ status }: KubeNode): boolean =>
  /^container runtime network not ready/.test(
    status?.conditions?.find(({ type }) => type === "Ready")?.message ?? "",
  );

/** Returns the error for a wait that has ended before these nodes were Ready. */
export function explainUnready(names: readonly string[], error: Error): Error {
  if (error instanceof ComponentFailedError || error instanceof StartupAbortedError) return error;
  return new Error(
    `${names.join(", ")} not Ready (${error.message}); see \`flotilla logs kubelet@${names[0]}\``,
    { cause: error },
  );
}

/**
 * Waits until these nodes are Ready, and reports progress through `report`. Without a default pod
 * network, it also accepts those that only wait for one.
 * @returns whether all are Ready
 */
export async function nodesReady(
  cluster: { spec: Pick<ClusterSpec, "disableDefaultCNI">; apiClient(): ApiClient },
  clock: Clock,
  names: readonly string[],
  deadlineMs: number,
  report: (message: string) => void,
  checkAbort: () => Promise<void>,
): Promise<boolean> {
  const client = cluster.apiClient();
  const isDone = (node: KubeNode) =>
    isReady(node) || (cluster.spec.disableDefaultCNI === true && lacksOnlyNetwork(node));
  let missing: string[] = [...names];
  let readyCount = 0;

  const poll = async () => {
    const { items } = await client.list(Nodes, { labelSelector: REAL_NODES, resourceVersion: "0" });
    const done = items.filter((node) => names.includes(node.metadata.name) && isDone(node));
    missing = names.filter((name) => !done.some(({ metadata }) => metadata.name === name));
    readyCount = done.filter(isReady).length;
    report(`Nodes Ready: ${readyCount} of ${names.length}`);
    return missing.length === 0 ? true : undefined;
  };
  await waitThroughErrors(clock, deadlineMs, 150, poll, checkAbort).catch((error) => {
    throw explainUnready(missing, error);
  });
  return readyCount === names.length;
}

/**
 * Resolves a name with a DNS server in the cluster, over TCP (RFC 1035, section 4.2.2), in the
 * server's IP family.
 */
export async function queryDns(
  forwardSocket: string,
  server: string,
  name: string,
): Promise<string[] | undefined> {
  const socket = await connectInside(forwardSocket, joinHostPort(server, 53));
  const type = getIpFamily(server) === "IPv6" ? "AAAA" : "A";
  try {
    const query = encode({
      type: "query",
      id: 1,
      flags: RECURSION_DESIRED,
      questions: [{ type, name }],
    });

    const size = Buffer.alloc(2);
    size.writeUInt16BE(query.length);
    socket.write(Buffer.concat([size, query]));
    socket.setTimeout(1000, () => socket.destroy(new Error("DNS: no response in 1 s")));

    let received = Buffer.alloc(0);
    for await (const chunk of socket) {
      received = Buffer.concat([received, chunk as Buffer]);
      if (received.length < 2 || received.length < 2 + received.readUInt16BE(0)) continue;
      const answers = decode(received.subarray(2)).answers ?? [];
      const found: string[] = [];
      for (const answer of answers) {
        if (answer.type === type) found.push(answer.data as string);
      }
      return found.length > 0 ? found : undefined;
    }
    return undefined;
  } finally {
    socket.destroy();
  }
}
