import { closeSync, openSync, writeFileSync, writeSync } from "node:fs";
import { Socket } from "node:net";
import { ioctl, socket } from "../syscalls.ts";
import { buildInterfaceRequest } from "./interface-request.ts";
import { inNetwork } from "./namespace.ts";

const IFF_TAP = 0x0002;
const IFF_NO_PI = 0x1000;
const IFF_UP = 1;
const TUNSETIFF = 0x400454ca;
const SIOCSIFFLAGS = 0x8914;
const AF_INET = 2;
const SOCK_DGRAM = 2;
const SOCK_CLOEXEC = 0x80000;
const MAX_FRAME_BYTES = 65_536;

/**
 * Returns the handler for frames that the kernel transmits on a TAP interface.
 * @param write injects a frame, which the kernel sees as received on the interface
 */
export type Receive = (write: (frame: Buffer) => void) => (frame: Buffer) => void;

/**
 * Creates a TAP interface. It is deleted on close or when this process exits.
 * @param network the file of the interface's network namespace
 * @throws Error if the interface can't be created
 */
export function openTap(name: string, network: string, receive: Receive): { close(): void } {
  const descriptor = inNetwork(network, () => create(name));
  const onFrame = receive((frame) => {
    if (reader.destroyed) return; // the descriptor may have been reused
    try {
      writeSync(descriptor, frame);
    } catch {
      // The interface was deleted with its namespace, so the packet has no receiver.
    }
  });
  const reader = read(descriptor, onFrame);
  return { close: () => reader.destroy() };
}

/**
 * Creates the interface in the current network namespace and brings it up. Returns its file
 * descriptor.
 */
function create(name: string): number {
  const descriptor = openSync("/dev/net/tun", "r+");
  try {
    ioctl(descriptor, TUNSETIFF, buildInterfaceRequest(name, IFF_TAP | IFF_NO_PI));
    disableIpv6(name);
    bringUp(name);
    return descriptor;
  } catch (cause) {
    closeSync(descriptor);
    const { code, message } = cause as NodeJS.ErrnoException;
    const reason = code === "EPERM" ? "this needs root, or CAP_NET_ADMIN" : message;
    throw new Error(`could not create the TAP interface ${name}: ${reason}`, { cause });
  }
}

/**
 * Brings an interface up. Any socket in the interface's network namespace can configure it; see
 * netdevice(7).
 */
function bringUp(name: string): void {
  const descriptor = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC);
  try {
    ioctl(descriptor, SIOCSIFFLAGS, buildInterfaceRequest(name, IFF_UP));
  } finally {
    closeSync(descriptor);
  }
}

/**
 * Keeps the interface from getting an IPv6 address, since the kernel's packets about it would be
 * forwarded with the others.
 */
function disableIpv6(name: string): void {
  try {
    writeFileSync(`/proc/sys/net/ipv6/conf/${name}/disable_ipv6`, "1");
  } catch {
    // This kernel has no IPv6.
  }
}

/**
 * Reads frames as they arrive. fs.read would block a libuv pool thread until the next frame. A pipe
 * handle waits with epoll(7) and works on any descriptor, and each read returns a single frame.
 */
function read(descriptor: number, onFrame: (frame: Buffer) => void): Socket {
  // process.binding exists at runtime, but not in Node's types.
  // biome-ignore lint/suspicious/noExplicitAny: Node's internal bindings have no types
  const { Pipe, constants } = (process as unknown as { binding(name: string): any }).binding(
    "pipe_wrap",
  );
  const handle = new Pipe(constants.SOCKET);
  const code = handle.open(descriptor);
  if (code !== 0) throw new Error(`could not read from a TAP interface (error ${code})`);
  const onread = {
    buffer: Buffer.alloc(MAX_FRAME_BYTES),
    callback: (bytes: number, buffer: Uint8Array) => {
      onFrame(Buffer.from(buffer.subarray(0, bytes)));
      return true;
    },
  };
  // Node's types lack `handle`.
  const options = { handle, onread } as object;
  return new Socket(options).on("error", () => {}); // the interface was deleted with its namespace
}
