import { closeSync, openSync, readFileSync, writeFileSync, writeSync } from "node:fs";
import { Socket } from "node:net";
import { inNetwork, makeSystemCalls } from "./namespace.ts";

const IFREQ_BYTES = 40;
const IFNAMSIZ = 16;
const IFF_TAP = 0x0002;
const IFF_NO_PI = 0x1000;
const IFF_UP = 1;
const TUNSETIFF = 0x400454ca;
const SIOCSIFFLAGS = 0x8914;
const AF_INET = 2;
const SOCK_DGRAM = 2;
const FRAME_BYTES_MAX = 65_536;

/**
 * Returns the handler for frames that the kernel transmits on a TAP interface.
 * @param write injects a frame, which the kernel sees as received on the interface
 */
export type Receive = (write: (frame: Buffer) => void) => (frame: Buffer) => void;

/**
 * Creates a TAP interface. It is deleted on close or when this process exits.
 * @param network the file of the interface's network namespace
 */
export function openTap(name: string, network: string, workDir: string, receive: Receive): { close(): void } {
  const descriptor = inNetwork(network, workDir, () => create(name, workDir));
  const onFrame = receive((frame) => {
    if (socket.destroyed) return; // the descriptor may have been reused
    try {
      writeSync(descriptor, frame);
    } catch {
      // The interface was deleted with its namespace, so the packet has no receiver.
    }
  });
  const socket = read(descriptor, onFrame);
  return { close: () => socket.destroy() };
}

/** Creates the interface in the current network namespace and brings it up. Returns its file descriptor. */
function create(name: string, workDir: string): number {
  const descriptor = openSync("/dev/net/tun", "r+");
  try {
    makeSystemCalls(workDir, [{ call: "ioctl", arguments: [descriptor, TUNSETIFF, request(name, IFF_TAP | IFF_NO_PI)] }]);
    if (!new RegExp(`^ *${name}:`, "m").test(readFileSync("/proc/thread-self/net/dev", "utf8"))) {
      throw new Error("could not create a TAP interface (TUNSETIFF): this needs root, or CAP_NET_ADMIN");
    }
    disableIpv6(name);
    makeSystemCalls(workDir, [
      { call: "socket", arguments: [AF_INET, SOCK_DGRAM, 0] },
      { call: "ioctl", arguments: ["@first", SIOCSIFFLAGS, request(name, IFF_UP)] },
      { call: "close", arguments: ["@first"] },
    ]);
    return descriptor;
  } catch (error) {
    closeSync(descriptor);
    throw error;
  }
}

/** A struct ifreq with flags. */
function request(name: string, flags: number): Buffer {
  const bytes = Buffer.alloc(IFREQ_BYTES);
  bytes.write(name, 0, IFNAMSIZ - 1, "latin1");
  bytes.writeUInt16LE(flags, IFNAMSIZ);
  return bytes;
}

/** Keeps the interface from getting an IPv6 address, since the kernel's packets about it would be forwarded with the others. */
function disableIpv6(name: string): void {
  try {
    writeFileSync(`/proc/sys/net/ipv6/conf/${name}/disable_ipv6`, "1");
  } catch {
    // This kernel has no IPv6.
  }
}

/**
 * Reads frames as they arrive. fs.read would block a libuv pool thread until the next frame. A pipe handle waits with epoll(7) and works on
 * any descriptor, and each read returns a single frame.
 */
function read(descriptor: number, onFrame: (frame: Buffer) => void): Socket {
  // process.binding exists at runtime, but not in Node's types.
  // biome-ignore lint/suspicious/noExplicitAny: Node's internal bindings have no types
  const { Pipe, constants } = (process as unknown as { binding(name: string): any }).binding("pipe_wrap");
  const handle = new Pipe(constants.SOCKET);
  const code = handle.open(descriptor);
  if (code !== 0) throw new Error(`could not read from a TAP interface (error ${code})`);
  const onread = {
    buffer: Buffer.alloc(FRAME_BYTES_MAX),
    callback: (bytes: number, buffer: Uint8Array) => {
      onFrame(Buffer.from(buffer.subarray(0, bytes)));
      return true;
    },
  };
  // Node's types lack `handle`.
  const options = { handle, onread } as object;
  return new Socket(options).on("error", () => {}); // the interface was deleted with its namespace
}
