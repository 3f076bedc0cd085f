import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";
import { openTap } from "@flotilla/linux/netns/tap.ts";
import { hasAddress, type Link, type LinkConfig } from "./link.ts";
import { decapsulate, destinationMac, encapsulate, macToHex, OVERHEAD_BYTES } from "./vxlan.ts";

/** Socket buffer size, for packets that arrive while this process is busy. */
const BUFFER_BYTES = 4 * 1024 * 1024;

/** Binds the tunnel's UDP port. */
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
  // Ignore errors: an unreachable host may come back, and the pods' own protocols retransmit.
  socket.on("error", () => {});
  return socket;
}

/**
 * Opens the TAP device that goes with a socket. If that fails, the socket is closed, so that a
 * retry finds its port free.
 */
export function openTapFor(
  socket: Socket,
  name: string,
  connect: Parameters<typeof openTap>[2],
): ReturnType<typeof openTap> {
  try {
    return openTap(name, "/proc/self/ns/net", connect);
  } catch (error) {
    socket.close();
    throw error;
  }
}

/**
 * Creates a userspace VXLAN interface, for kernels without VXLAN. It is wire-compatible with the
 * kernel's. The interface disappears when this process exits.
 */
export async function createUserspaceLink({ name, port }: LinkConfig): Promise<Link> {
  const hosts = new Map<string, string>();
  const socket = await openSocket(port);
  const known = new Set<string>();

  const device = openTapFor(socket, name, (write) => {
    socket.on("message", (datagram, { address }) => {
      const frame = known.has(address) ? decapsulate(datagram) : undefined;
      if (frame) write(frame);
    });
    return (frame) => {
      const host = hosts.get(destinationMac(frame));
      if (host) socket.send(encapsulate(frame), port, host, () => {});
    };
  });

  return {
    kind: "userspace VXLAN",
    overheadBytes: OVERHEAD_BYTES,
    async change(removed, added) {
      for (const { mac } of removed) hosts.delete(macToHex(mac));
      for (const { mac, host } of added.filter(hasAddress)) hosts.set(macToHex(mac), host);
      known.clear();
      for (const host of hosts.values()) known.add(host);
    },
    close() {
      device.close();
      socket.close();
    },
  };
}
