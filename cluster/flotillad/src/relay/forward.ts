import type { Socket } from "node:net";
import { type Clock, hasErrorCode } from "@flotilla/base";
import { relayDatagrams, UDP_SCHEME } from "@flotilla/forwarding/udp-tunnel.ts";
import { parseBackend } from "./backends.ts";
import { dial, splice } from "./splice.ts";

const MAX_LINE_BYTES = 256;
const DIAL_TIMEOUT_MS = 3000;
/** Linux's ephemeral ports. */
const SOURCE_PORTS = { first: 32_768, count: 28_232 };
/** How many source ports are tried in turn for one connection. */
const MAX_PORT_ATTEMPTS = 16;

let usedPortCount = 0;

/**
 * Connects flotillad, which runs on the host, to an address inside of the cluster's network. The
 * client sends one line `CONNECT host:port` and gets the line `OK` or `ERROR <reason>`. After `OK`
 * bytes are copied in both directions. With `CONNECT udp://host:port`, they are framed datagrams.
 */
export async function handleForward(client: Socket, clock: Clock): Promise<void> {
  client.on("error", () => client.destroy());
  const line = await readLine(client);
  const target = /^CONNECT (\S+)$/.exec(line ?? "")?.[1];
  if (!target) return void client.end("ERROR expected CONNECT host:port\n");
  try {
    if (target.startsWith(UDP_SCHEME)) {
      const { host, port } = parseBackend(target.slice(UDP_SCHEME.length));
      relayDatagrams(client, host, port);
      return void client.write("OK\n");
    }
    const { host, port } = parseBackend(target);
    const upstream = await dialFromNextPort(clock, host, port);
    client.write("OK\n");
    splice(client, upstream);
  } catch (error) {
    client.end(`ERROR ${(error as Error).message}\n`);
  }
}

/**
 * Opens a connection from the next source port. The relay stands for many clients, but has one
 * address. conntrack remembers an unanswered SYN for two minutes, and sends the next one from that
 * port to the same dead pod. The kernel's own choice repeats ports within seconds, so they are used
 * in turn instead. A port that is in use is skipped, because the kernel might replace it with one of
 * those ports. The kernel only chooses after many in a row were in use.
 */
async function dialFromNextPort(clock: Clock, host: string, port: number): Promise<Socket> {
  for (let attempt = 0; attempt < MAX_PORT_ATTEMPTS; attempt++) {
    const localPort = SOURCE_PORTS.first + (usedPortCount % SOURCE_PORTS.count);
    usedPortCount++;
    try {
      return await dial(clock, host, port, DIAL_TIMEOUT_MS, localPort);
    } catch (error) {
      if (!hasErrorCode(error, "EADDRINUSE", "EADDRNOTAVAIL")) throw error;
    }
  }
  return dial(clock, host, port, DIAL_TIMEOUT_MS);
}

function readLine(client: Socket): Promise<string | undefined> {
  return new Promise((resolve) => {
    let received = Buffer.alloc(0);

    const done = (line?: string) => {
      client.off("readable", read);
      client.off("close", closed);
      resolve(line);
    };
    const closed = () => done();

    const read = () => {
      for (;;) {
        const chunk = client.read() as Buffer | null;
        if (!chunk) return;
        received = Buffer.concat([received, chunk]);
        const at = received.indexOf("\n");
        if (at >= 0) {
          if (at + 1 < received.length) client.unshift(received.subarray(at + 1));
          return done(received.subarray(0, at).toString("utf8"));
        }
        if (received.length > MAX_LINE_BYTES) return done();
      }
    };

    client.on("readable", read);
    client.on("close", closed);
  });
}
