// Terminals that another process has opened.
import { closeSync, openSync } from "node:fs";
import { basename, dirname } from "node:path";
import { unlessErrorCode } from "@flotilla/base";
import { declare, ioctl, socket, syscall } from "./syscalls.ts";

const AF_UNIX = 1;
const SOCK_STREAM = 1;
const SOCK_NONBLOCK = 0x800;
const SOCK_CLOEXEC = 0x80000;
const MSG_DONTWAIT = 0x40;
const MSG_CMSG_CLOEXEC = 0x40000000;
const MSG_NOSIGNAL = 0x4000;
const SOL_SOCKET = 1;
const SCM_RIGHTS = 1;
const TIOCSWINSZ = 0x5414;
/** The sizes of `struct sockaddr_un` and `struct cmsghdr`. */
const ADDRESS_BYTES = 110;
const CONTROL_HEADER_BYTES = 16;

const libc = {
  bind: declare("int", "bind", ["int", "const void *", "unsigned int"]),
  connect: declare("int", "connect", ["int", "const void *", "unsigned int"]),
  sendmsg: declare("long", "sendmsg", ["int", "void *", "int"]),
  listen: declare("int", "listen", ["int", "int"]),
  accept4: declare("int", "accept4", ["int", "void *", "void *", "int"]),
  recvmsg: declare("long", "recvmsg", ["int", "void *", "int"]),
  // memmove(3) returns its first argument, which is how the address of a buffer becomes known.
  getAddress: declare("intptr_t", "memmove", ["void *", "const void *", "size_t"]),
};

/**
 * A unix socket on which an OCI runtime sends the master of a container's terminal
 * (`--console-socket`). Node's own sockets drop file descriptors (SCM_RIGHTS in unix(7)).
 */
export class ConsoleSocket {
  private readonly listener: number;
  private connection: number | undefined;

  /**
   * Listens on a unix socket at `path`.
   * @param path its directory may have a longer path than a socket's address allows
   */
  constructor(path: string) {
    this.listener = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    try {
      withAddress(path, (address) => libc.bind(this.listener, address, address.length));
      libc.listen(this.listener, 1);
    } catch (error) {
      closeSync(this.listener);
      throw error;
    }
  }

  /** Returns the descriptor that was sent, or undefined if none has arrived. It never blocks. */
  receive(): number | undefined {
    return unlessErrorCode(["EAGAIN"], () => {
      this.connection ??= libc.accept4(this.listener, null, null, SOCK_CLOEXEC);
      return receiveDescriptor(this.connection);
    });
  }

  close(): void {
    closeSync(this.listener);
    if (this.connection !== undefined) closeSync(this.connection);
  }
}

/**
 * Sends a descriptor to a `ConsoleSocket`. It never blocks.
 * @throws Error with a `code`
 */
export function sendDescriptor(path: string, descriptor: number): void {
  const connection = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  try {
    withAddress(path, (address) => libc.connect(connection, address, address.length));
    const message = newMessage();
    message.writeBigUInt64LE(BigInt(CONTROL_HEADER_BYTES + 4), AT.control);
    message.set(
      new Uint8Array(Int32Array.of(SOL_SOCKET, SCM_RIGHTS, descriptor).buffer),
      AT.control + 8,
    );
    libc.sendmsg(connection, message, MSG_NOSIGNAL);
  } finally {
    closeSync(connection);
  }
}

/** Calls `use` with a `struct sockaddr_un` for a path of any length. */
function withAddress(path: string, use: (address: Buffer) => void): void {
  const directory = openSync(dirname(path), "r");
  try {
    const address = Buffer.alloc(ADDRESS_BYTES);
    address.writeUInt16LE(AF_UNIX);
    address.write(`/proc/self/fd/${directory}/${basename(path)}`, 2);
    use(address);
  } finally {
    closeSync(directory);
  }
}

/** The offsets of a message's parts. */
const AT = { vector: 64, control: 128, data: 256 };

/**
 * Returns a `struct msghdr` with space for data and one descriptor. The structures have the layout
 * of 64-bit Linux.
 */
function newMessage(): Buffer {
  // V8 may move small buffers, but not this kind.
  const memory = Buffer.allocUnsafeSlow(4096).fill(0);
  const base = BigInt(libc.getAddress(memory, memory, 0));
  const write = (offset: number, ...fields: bigint[]) =>
    memory.set(new Uint8Array(BigUint64Array.from(fields).buffer), offset);
  write(
    0,
    0n,
    0n,
    base + BigInt(AT.vector),
    1n,
    base + BigInt(AT.control),
    BigInt(CONTROL_HEADER_BYTES + 4),
  ); // struct msghdr
  write(AT.vector, base + BigInt(AT.data), BigInt(memory.length - AT.data)); // struct iovec
  return memory;
}

/** Receives a message with one descriptor. */
function receiveDescriptor(connection: number): number | undefined {
  const memory = newMessage();
  libc.recvmsg(connection, memory, MSG_DONTWAIT | MSG_CMSG_CLOEXEC);
  const hasDescriptor = memory.readBigUInt64LE(AT.control) > CONTROL_HEADER_BYTES;
  return hasDescriptor ? memory.readInt32LE(AT.control + CONTROL_HEADER_BYTES) : undefined;
}

/**
 * Sets the window size of the terminal that a process has open as `descriptor`. Needs Linux 5.6.
 * @throws Error with a `code`
 */
export function setWindowSize(
  pid: number,
  descriptor: number,
  columns: number,
  rows: number,
): void {
  const pidfd = syscall("pidfd_open", pid, 0);
  let terminal: number | undefined;
  try {
    terminal = syscall("pidfd_getfd", pidfd, descriptor, 0);
    ioctl(terminal, TIOCSWINSZ, Uint16Array.of(rows, columns, 0, 0));
  } finally {
    closeSync(pidfd);
    if (terminal !== undefined) closeSync(terminal);
  }
}
