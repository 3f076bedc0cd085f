import { type ChildProcess, spawn } from "node:child_process";
import { getSystemErrorName } from "node:util";
import type { Clock, Timer } from "@flotilla/base";

/**
 * The helper process is stopped after this idle time, because it needs as much memory as a small
 * component.
 */
const IDLE_MS = 10_000;

interface PendingRequest {
  resolve(handle: object): void;
  reject(error: Error): void;
}

/**
 * Opens sockets in another network namespace. Node.js can't enter a namespace, so a helper process
 * in it binds the sockets and passes them over IPC. A socket stays in its namespace, whichever
 * process uses it.
 */
export class SocketOpener {
  private readonly clock: Clock;
  private readonly start: () => ChildProcess;
  private readonly waiting = new Map<number, PendingRequest>();
  private child: ChildProcess | undefined;
  private idle: Timer | undefined;
  private lastRequestId = 0;

  /** @param start starts the helper in the other namespace, by `spawnOpener` */
  constructor(clock: Clock, start: () => ChildProcess) {
    this.clock = clock;
    this.start = start;
  }

  /**
   * Resolves to the handle of a bound socket, which `listen` of net.Server and `bind` of
   * dgram.Socket take.
   */
  open(protocol: "TCP" | "UDP", address: string, port: number): Promise<object> {
    const id = ++this.lastRequestId;
    return new Promise((resolve, reject) => {
      this.waiting.set(id, { resolve, reject });
      this.child ??= this.spawnHelper();
      // If the helper has exited, the `close` handler rejects the request.
      this.child.send({ id, protocol, address, port }, () => {});
      this.idle?.cancel();
    });
  }

  private spawnHelper(): ChildProcess {
    const child = this.start();

    child.on("message", ({ id, code }: { id: number; code: number }, handle) => {
      const request = this.waiting.get(id);
      if (!request) return;

      const { resolve, reject } = request;
      this.waiting.delete(id);
      if (handle) resolve(handle);
      else {
        const reason = getSystemErrorName(code);
        reject(
          Object.assign(new Error(`the socket could not be bound: ${reason}`), { code: reason }),
        );
      }

      if (this.waiting.size === 0) this.idle = this.clock.setTimeout(() => child.kill(), IDLE_MS);
    });

    child.on("error", () => {}); // `exit` or `close` follows
    child.on("close", () => {
      this.idle?.cancel();
      this.child = undefined;
      for (const { reject } of this.waiting.values())
        reject(new Error("the socket helper process exited"));
      this.waiting.clear();
    });
    return child;
  }
}

/**
 * Starts the helper process.
 * @param prefix command that runs another one in a network namespace, such as nsenter
 * @param namespace descriptor of the namespace, which the command finds as its descriptor 4
 */
export function spawnOpener(prefix: readonly string[], namespace?: number): ChildProcess {
  const [command = process.execPath, ...args] = [
    ...prefix,
    process.execPath,
    "--max-semi-space-size=1",
    "-e",
    `(${serveSockets})()`,
  ];
  return spawn(command, args, {
    stdio: ["ignore", "ignore", "inherit", "ipc", ...(namespace === undefined ? [] : [namespace])],
  });
}

/**
 * The helper's entry point. Its source is passed on the command line, so it can't reference
 * anything outside this function. It binds sockets but doesn't listen, since it would then accept
 * connections meant for kube-proxy.
 */
function serveSockets(): void {
  // process.binding exists at runtime, but not in Node's types.
  // biome-ignore lint/suspicious/noExplicitAny: Node's internal bindings have no types
  const { binding } = process as unknown as { binding(name: string): any };
  const { TCP, constants } = binding("tcp_wrap");
  const { UDP } = binding("udp_wrap");
  const { UV_EADDRINUSE } = binding("uv");

  process.on(
    "message",
    (request: { id: number; protocol: string; address: string; port: number }) => {
      const { id, protocol, address, port } = request;
      const socket = protocol === "UDP" ? new UDP() : new TCP(constants.SERVER);
      let code = address.includes(":")
        ? socket.bind6(address, port, 0)
        : socket.bind(address, port, 0);

      // libuv defers EADDRINUSE until this handle listens, and kube-proxy's copy would listen on an
      // arbitrary free port.
      const bound = { port: 0 };
      socket.getsockname(bound);
      if (code === 0 && bound.port === 0) code = UV_EADDRINUSE;

      if (code === 0) process.send?.({ id, code }, socket, undefined, () => socket.close());
      else process.send?.({ id, code });
    },
  );

  process.on("disconnect", () => process.exit());
}
