import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";
import { mkdirSync } from "node:fs";
import { openTap } from "@flotilla/linux/netns/tap.ts";
import { hasAddress, type Link, type LinkConfig } from "./link.ts";
import { digitsOf, OVERHEAD_BYTES, targetOf, unwrap, wrap } from "./vxlan.ts";

/** Room for packets that arrive while this process is busy. */
const BUFFER_BYTES = 4 * 1024 * 1024;

/** Opens the port at which hosts exchange packets. */
export async function openSocket(port: number): Promise<Socket> {
  const socket = createSocket("udp4");
  try {
    socket.bind(port);
    await once(socket, "listening");
    socket.setRecvBufferSize(BUFFER_BYTES);
    socket.setSendBufferSize(BUFFER_BYTES);
  } catch (error) {
    socket.close();
    throw error;
  }
  // A host that can't be reached now may come back, and the pods' own protocols repeat what was lost.
  socket.on("error", () => {});
  return socket;
}

/** Opens the TAP device that goes with a socket. If that fails, the socket is closed, so that a retry finds its port free. */
export function openTapFor(
  socket: Socket,
  name: string,
  workDir: string,
  connect: Parameters<typeof openTap>[3],
): ReturnType<typeof openTap> {
  try {
    return openTap(name, "/proc/self/ns/net", workDir, connect);
  } catch (error) {
    socket.close();
    throw error;
  }
}

/**
 * Creates a card whose packets this process carries, for kernels without VXLAN. The datagrams are the same, so a host with this card and
 * one with the kernel's understand each other. The card is gone when this process ends.
 * @param workDir folder in which programs may be written and run
 */
export async function createOwnLink({ name, port }: LinkConfig, workDir: string): Promise<Link> {
  mkdirSync(workDir, { recursive: true });
  const hosts = new Map<string, string>();
  const socket = await openSocket(port);
  const known = new Set<string>();
  const card = openTapFor(socket, name, workDir, (write) => {
    socket.on("message", (datagram, { address }) => {
      const frame = known.has(address) ? unwrap(datagram) : undefined;
      if (frame) write(frame);
    });
    return (frame) => {
      const host = hosts.get(targetOf(frame));
      if (host) socket.send(wrap(frame), port, host, () => {});
    };
  });
  return {
    kind: "a process, because this kernel has no VXLAN",
    overhead_bytes: OVERHEAD_BYTES,
    async change(gone, fresh) {
      for (const { mac } of gone) hosts.delete(digitsOf(mac));
      for (const { mac, host } of fresh.filter(hasAddress)) hosts.set(digitsOf(mac), host);
      known.clear();
      for (const host of hosts.values()) known.add(host);
    },
    close() {
      card.close();
      socket.close();
    },
  };
}
