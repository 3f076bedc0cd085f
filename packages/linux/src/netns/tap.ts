import { closeSync, openSync, readFileSync, writeFileSync, writeSync } from "node:fs";
import { Socket } from "node:net";
import { callHere, inNetwork } from "./namespace.ts";

const IFREQ_BYTES = 40;
const IFNAMSIZ = 16;
const IFF_TAP = 0x0002;
const IFF_NO_PI = 0x1000;
const IFF_UP = 1;
const TUNSETIFF = 0x400454ca;
const SIOCSIFFLAGS = 0x8914;
const [AF_INET, SOCK_DGRAM] = [2, 2];
const FRAME_BYTES_MAX = 65_536;

/**
 * Returns the function that gets each frame which the kernel sends through a card.
 * @param write puts a frame into the kernel, which sees it as received by the card
 */
export type Receive = (write: (frame: Buffer) => void) => (frame: Buffer) => void;

/**
 * Creates a virtual network card. It is gone when it is closed, or when this process ends.
 * @param network file of the network namespace of the card
 */
export function openTap(name: string, network: string, workDir: string, receive: Receive): { close(): void } {
  const descriptor = inNetwork(network, workDir, () => create(name, workDir));
  const onFrame = receive((frame) => {
    if (socket.destroyed) return; // the descriptor may belong to something else
    try {
      writeSync(descriptor, frame);
    } catch {
      // The card is gone together with its namespace, so nobody waits for the packet.
    }
  });
  const socket = read(descriptor, onFrame);
  return { close: () => socket.destroy() };
}

/** Creates the card in the present network namespace and switches it on. Returns the descriptor with its frames. */
function create(name: string, workDir: string): number {
  const descriptor = openSync("/dev/net/tun", "r+");
  try {
    callHere(workDir, [{ call: "ioctl", arguments: [descriptor, TUNSETIFF, request(name, IFF_TAP | IFF_NO_PI)] }]);
    if (!new RegExp(`^ *${name}:`, "m").test(readFileSync("/proc/thread-self/net/dev", "utf8"))) {
      throw new Error("could not create a virtual network card (TUNSETIFF): this needs root, or CAP_NET_ADMIN");
    }
    withoutAddress(name);
    callHere(workDir, [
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

/** Keeps the card from getting an address of its own, since what the kernel says about it would go out with the other packets. */
function withoutAddress(name: string): void {
  try {
    writeFileSync(`/proc/sys/net/ipv6/conf/${name}/disable_ipv6`, "1");
  } catch {
    // This kernel has no IPv6.
  }
}

/**
 * Reads frames as they come. fs.read would block one of Node's few threads until the next frame. A pipe's handle waits by epoll(7)
 * and reads from any descriptor, and each of its reads returns a single frame.
 */
function read(descriptor: number, onFrame: (frame: Buffer) => void): Socket {
  // process.binding exists at runtime, but not in Node's types.
  // biome-ignore lint/suspicious/noExplicitAny: Node's internal bindings have no types
  const { Pipe, constants } = (process as unknown as { binding(name: string): any }).binding("pipe_wrap");
  const handle = new Pipe(constants.SOCKET);
  const code = handle.open(descriptor);
  if (code !== 0) throw new Error(`could not read from a virtual network card (error ${code})`);
  const onread = {
    buffer: Buffer.alloc(FRAME_BYTES_MAX),
    callback: (bytes: number, buffer: Uint8Array) => {
      onFrame(Buffer.from(buffer.subarray(0, bytes)));
      return true;
    },
  };
  // Node's types lack `handle`.
  const options = { handle, onread } as object;
  return new Socket(options).on("error", () => {}); // the card is gone together with its namespace
}
