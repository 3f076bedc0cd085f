// Sends queries to the DNS server at a constant rate and counts the unanswered ones.
import { spawn } from "node:child_process";
import dgram from "node:dgram";
import { once } from "node:events";
import { setTimeout as delay } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import packet from "dns-packet";
import { round } from "./measure.ts";

const SOCKETS = 32;
const TICK_MS = 2;

/**
 * @param args the server's address as host:port (by default a new server is started), the queries
 *   per second, and the seconds
 */
export default async function bench([
  target = "",
  rate = "10000",
  seconds = "10",
]: string[] = []): Promise<Record<string, unknown>> {
  const child = target.includes(":")
    ? undefined
    : spawn(process.execPath, [fileURLToPath(new URL("dns-child.ts", import.meta.url))]);
  child?.stderr.pipe(process.stderr);
  const [host, port] = child
    ? ["127.0.0.1", Number(String((await once(child.stdout, "data"))[0]))]
    : [target.split(":")[0]!, Number(target.split(":")[1])];

  const name = (i: number) =>
    child ? `svc-${i % 1000}.default.svc.cluster.local` : "kubernetes.default.svc.cluster.local";
  const questions = Array.from({ length: 1000 }, (_, i) =>
    packet.encode({
      type: "query",
      id: 0,
      flags: packet.RECURSION_DESIRED,
      questions: [{ type: "A", name: name(i) }],
    }),
  );

  const sentMs = new Map<number, number>();
  const timesMs: number[] = [];
  const sockets = await Promise.all(
    Array.from({ length: SOCKETS }, async (_, index) => {
      const socket = dgram.createSocket({ type: "udp4", recvBufferSize: 1 << 20 });
      socket.on("message", (reply) => {
        const key = index * 65_536 + reply.readUInt16BE(0);
        const since = sentMs.get(key);
        if (since === undefined || (reply[3]! & 15) !== 0) return;
        timesMs.push(performance.now() - since);
        sentMs.delete(key);
      });
      socket.connect(port, host);
      await once(socket, "connect");
      return socket;
    }),
  );

  const total = Number(rate) * Number(seconds);
  const startedAt = performance.now();
  for (let sent = 0; sent < total;) {
    const due = Math.min(
      total,
      Math.floor(((performance.now() - startedAt) / 1000) * Number(rate)),
    );
    for (; sent < due; sent++) {
      const question = Buffer.from(questions[sent % questions.length]!);
      const id = Math.floor(sent / SOCKETS) % 65_536;
      question.writeUInt16BE(id, 0);
      sentMs.set((sent % SOCKETS) * 65_536 + id, performance.now());
      sockets[sent % SOCKETS]!.send(question);
    }
    await delay(TICK_MS);
  }
  const tookSeconds = (performance.now() - startedAt) / 1000;

  await delay(1000);
  for (const socket of sockets) socket.close();
  timesMs.sort((a, b) => a - b);
  const cpu = child && once(child.stdout, "data");
  child?.kill();

  return {
    questions: total,
    lost: total - timesMs.length,
    perSecond: round(total / tookSeconds),
    medianMs: round(timesMs[Math.floor(timesMs.length / 2)] ?? 0),
    p99Ms: round(timesMs[Math.floor(timesMs.length * 0.99)] ?? 0),
    ...(cpu ? { cpuUsPerQuestion: round((Number(String((await cpu)[0])) * 1000) / total) } : {}),
  };
}
