import { closeSync, writeSync } from "node:fs";
import { declare, ioctl, socket } from "../syscalls.ts";
import { buildInterfaceRequest, IFNAMSIZ } from "./interface-request.ts";
import { inNetwork } from "./namespace.ts";

const AF_PACKET = 17;
const SOCK_RAW = 3;
const SOCK_NONBLOCK = 0x800;
const SOCK_CLOEXEC = 0x80000;
const SOL_SOCKET = 1;
const SO_MARK = 36;
const SIOCGIFINDEX = 0x8933;
const SOCKADDR_LL_BYTES = 20;

const bind = declare("int", "bind", ["int", "const void *", "unsigned int"]);
const setsockopt = declare("int", "setsockopt", [
  "int",
  "int",
  "int",
  "const void *",
  "unsigned int",
]);

export interface PacketSocket {
  /** Transmits an Ethernet frame. It is dropped if the interface is down, gone or congested. */
  send(frame: Buffer): void;
  close(): void;
}

/**
 * Opens a socket that transmits Ethernet frames on an interface, and receives none; see packet(7).
 * @param network the file of the interface's network namespace
 * @param mark the packet mark that the frames get
 * @throws Error if the interface doesn't exist, or this process lacks CAP_NET_RAW
 */
export function openPacketSocket(device: string, network: string, mark: number): PacketSocket {
  const type = SOCK_RAW | SOCK_NONBLOCK | SOCK_CLOEXEC;
  const descriptor = inNetwork(network, () => socket(AF_PACKET, type));
  try {
    const request = buildInterfaceRequest(device);
    ioctl(descriptor, SIOCGIFINDEX, request);
    // The protocol of this struct sockaddr_ll stays 0, which matches no incoming frame.
    const address = Buffer.alloc(SOCKADDR_LL_BYTES);
    address.writeUInt16LE(AF_PACKET, 0);
    address.writeInt32LE(request.readInt32LE(IFNAMSIZ), 4);
    bind(descriptor, address, address.length);
    setsockopt(descriptor, SOL_SOCKET, SO_MARK, Uint32Array.of(mark), 4);
  } catch (error) {
    closeSync(descriptor);
    throw error;
  }

  let isClosed = false;
  return {
    send(frame) {
      if (isClosed) return; // the descriptor may have been reused
      try {
        writeSync(descriptor, frame);
      } catch {
        // The interface would have dropped any other sender's frame too.
      }
    },
    close() {
      if (!isClosed) closeSync(descriptor);
      isClosed = true;
    },
  };
}
