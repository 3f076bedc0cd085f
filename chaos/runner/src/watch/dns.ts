import { connect, isIP } from "node:net";
import { Services } from "@flotilla/api";
import type { Probe } from "@flotilla/chaos-experiment";
import { streamDecode, streamEncode } from "dns-packet";
import type { Attempt, RequestDeps } from "./attempt.ts";

const PORT = 53;
const RECURSION_DESIRED = 0x100;
const CODE_MASK = 0xf;
const CODES = [
  "no error",
  "malformed query",
  "server failure",
  "no such name",
  "not implemented",
  "refused",
];

/** Resolves a name over TCP, because the sockets into the cluster network only forward TCP. */
export async function dnsAttempt(
  { name, type, server }: NonNullable<Probe["dns"]>,
  { api, openTunnel }: RequestDeps,
): Promise<Attempt> {
  const service = server
    ? undefined
    : await api.get(Services, "kube-dns", { namespace: "kube-system" });
  const host = server ?? service?.spec.clusterIP;
  if (host === undefined) throw new Error("the Service kube-dns has no cluster IP");
  const target =
    server && !isIP(server) ? { host, port: PORT } : { path: await openTunnel(`${host}:${PORT}`) };

  const query = streamEncode({
    type: "query",
    id: 1,
    flags: RECURSION_DESIRED,
    questions: [{ type, name }],
  });

  return (signal) =>
    new Promise((resolve, reject) => {
      const socket = connect({ ...target, signal });
      let received = Buffer.alloc(0);
      socket.once("error", reject);
      socket.once("close", () => reject(new Error("the connection was closed without a response")));

      socket.on("data", (chunk: Buffer) => {
        received = Buffer.concat([received, chunk]);
        if (received.length < 2 || received.length < received.readUInt16BE(0) + 2) return;
        try {
          checkResponse(received, name, type);
          resolve();
        } catch (error) {
          reject(error);
        }
        socket.destroy();
      });

      socket.write(query);
    });
}

/**
 * Checks that a DNS response reports success and answers the query.
 * @throws Error if the response is malformed, or has no record of this type
 */
function checkResponse(response: Buffer, name: string, type: string): void {
  const { answers = [], flags = 0 } = streamDecode(response);
  const code = flags & CODE_MASK;
  if (code !== 0) throw new Error(`${name}: ${CODES[code] ?? `error ${code}`}`);
  if (!answers.some((answer) => answer.type === type)) {
    throw new Error(`${name} has no record of type ${type}`);
  }
}
