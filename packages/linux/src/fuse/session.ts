// Mounts and serves a FUSE file system with libfuse 3. The process that serves it must never access
// it, because that deadlocks.
import { closeSync, constants, openSync, readFileSync } from "node:fs";
import { constants as os } from "node:os";
import { promisify } from "node:util";
import { type Clock, errorMessage, hasErrorCode, type Logger } from "@flotilla/base";
import { kernelAtLeast, mount } from "../mounts.ts";
import { errnoException, ffi } from "../syscalls.ts";
import { copyFrom, copyTo, fuse, loadLibfuse, type Pointer, strdup } from "./library.ts";
import { type FileSystem, type Method, OPERATIONS, type Operation } from "./operations.ts";

const DEVICE = "/dev/fuse";
const POLLIN = 1;
/** A process can't exit while one of its threads waits. */
const IDLE_POLL_MS = 1000;
/**
 * The time for which the main thread itself waits for further requests. That saves a thread switch
 * each, but holds up timers and sockets.
 */
const TURN_MS = 50;

/**
 * Callers can provoke unexpected errors, for example with an offset above 2^53, and must not be
 * able to fill the log.
 */
const MAX_LOGGED_ERRORS = 100;

/** The offset of `want` in struct fuse_conn_info. */
const WANTED_CAPABILITIES = 24;
/**
 * Without FUSE_CAP_ATOMIC_O_TRUNC and FUSE_CAP_HANDLE_KILLPRIV, the kernel truncates files and
 * clears setuid bits with `setattr`.
 */
const UNWANTED_CAPABILITIES = (1 << 3) | (1 << 20);

/**
 * Returns why this process can't mount a FUSE file system for all users, and what to do about it.
 * Undefined if it can.
 */
export function fuseProblem(): string | undefined {
  const isRoot =
    process.getuid?.() === 0 &&
    /^\s*0\s+0\s+4294967295\s*$/.test(readFileSync("/proc/self/uid_map", "utf8"));
  if (!isRoot) return "FUSE needs root; create the cluster as root, or with Docker Compose";
  if (!kernelAtLeast(5, 6)) return "the kernel is too old; use Linux 5.6 or later";
  try {
    closeSync(openSync(DEVICE, "r+"));
    loadLibfuse();
    return undefined;
  } catch (error) {
    if (hasErrorCode(error, "ENOENT", "ENODEV")) {
      return `${DEVICE} is missing; on the host, run: sudo modprobe fuse`;
    }
    if (hasErrorCode(error, "EPERM", "EACCES")) {
      return `${DEVICE} may not be opened; give the container --device-cgroup-rule "c 10:229 rwm"`;
    }
    return errorMessage(error);
  }
}

export interface FuseMount {
  /** Appears in the mount table as the source, and in the type "fuse.NAME". */
  name: string;
  target: string;
  /** Flags of mount(2). */
  flags: number;
}

/**
 * Mounts a file system for all users. The kernel checks permissions by the attributes that the file
 * system reports, and handles locks. If this process is killed, all operations fail with ENOTCONN.
 * Call it once per process.
 * @returns a promise that resolves when the file system is unmounted and no longer used
 * @throws Error if it can't be mounted
 */
export function serveFuse(
  fileSystem: FileSystem,
  { name, target, flags }: FuseMount,
  { clock, log }: { clock: Clock; log: Logger },
): Promise<void> {
  const dispatcher = new Dispatcher(fileSystem, log);

  const argv = BigUint64Array.of(strdup(name), 0n);
  const argvCopy = strdup(" ".repeat(argv.byteLength));
  copyTo(argvCopy, Buffer.from(argv.buffer));

  const callbacks = dispatcher.register();
  const session = fuse.sessionNew(
    BigUint64Array.of(1n, argvCopy, 0n),
    callbacks,
    callbacks.byteLength,
    null,
  ); // struct fuse_args
  if (!session) throw new Error("libfuse could not create a session");

  const fd = openSync(DEVICE, constants.O_RDWR | constants.O_NONBLOCK);
  // With this form of a mount point, libfuse leaves mounting to its caller, and needs no
  // fusermount3.
  if (fuse.sessionMount(session, `/dev/fd/${fd}`) !== 0) {
    throw new Error(`libfuse rejected ${DEVICE}; it must be version 3.3 or later`);
  }
  mount(
    name,
    target,
    `fuse.${name}`,
    flags,
    `fd=${fd},rootmode=40000,user_id=0,group_id=0,allow_other,default_permissions`,
  );

  return receiveRequests(session, fd, dispatcher, clock);
}

async function receiveRequests(
  session: Pointer,
  fd: number,
  dispatcher: Dispatcher,
  clock: Clock,
): Promise<void> {
  const poll = ffi().libc.func("int poll(void *fds, unsigned long count, int timeout)");
  const pollInThread = promisify(poll.async);
  const pollfd = Int32Array.of(fd, POLLIN);
  const buffer = Buffer.alloc(64); // struct fuse_buf, whose memory libfuse allocates
  for (;;) {
    await pollInThread(pollfd, 1, IDLE_POLL_MS);
    for (const endMs = clock.monotonic() + TURN_MS; ;) {
      const size = fuse.sessionReceive(session, buffer);
      if (size === 0) return;
      if (size > 0) {
        fuse.sessionProcess(session, buffer);
      } else if (-size !== os.errno.EAGAIN && -size !== os.errno.EINTR) {
        throw errnoException("read", size);
      }
      const leftMs = Math.floor(endMs - clock.monotonic());
      if (size < 0 || leftMs <= 0 || poll(pollfd, 1, dispatcher.pending > 0 ? 0 : leftMs) <= 0) {
        break;
      }
    }
  }
}

/** Passes libfuse's callbacks to a file system. Each request gets exactly one reply. */
class Dispatcher {
  /** The number of requests that wait for a promise. */
  pending = 0;
  private unexpectedErrors = 0;
  private readonly fileSystem: FileSystem;
  private readonly log: Logger;

  constructor(fileSystem: FileSystem, log: Logger) {
    this.fileSystem = fileSystem;
    this.log = log;
  }

  /** Returns struct fuse_lowlevel_ops. */
  register(): BigUint64Array {
    const { koffi } = ffi();
    const callbacks = new BigUint64Array(
      Math.max(...Object.values(OPERATIONS).map(({ slot }) => slot)) + 1,
    );
    const register = (
      slot: number,
      types: string[],
      callback: (first: Pointer, ...args: unknown[]) => void,
    ) => {
      callbacks[slot] = koffi.register(
        callback,
        koffi.pointer(koffi.proto("void", ["void *", ...types])),
      );
    };
    register(0, ["void *"], (_, connection) => negotiate(connection as Pointer));
    for (const [method, operation] of Object.entries<Operation<unknown, unknown>>(OPERATIONS)) {
      const serve = this.fileSystem[method as Method] as (request: unknown) => unknown;
      register(operation.slot, operation.types, (request, ...args) =>
        this.dispatch(request, operation, () => serve(operation.decode(request, args))),
      );
    }
    return callbacks;
  }

  private dispatch(
    request: Pointer,
    { reply }: Operation<unknown, unknown>,
    serve: () => unknown,
  ): void {
    try {
      const result = serve();
      if (result instanceof Promise) {
        this.pending++;
        void result
          .then((value) => reply(request, value))
          .catch((error) => this.fail(request, error))
          .finally(() => this.pending--);
      } else {
        reply(request, result);
      }
    } catch (error) {
      this.fail(request, error);
    }
  }

  private fail(request: Pointer, error: unknown): void {
    const { errno } = error as NodeJS.ErrnoException;
    if (errno === undefined && ++this.unexpectedErrors <= MAX_LOGGED_ERRORS) {
      this.log.error("a file system operation failed unexpectedly", { error });
    }
    fuse.replyError(request, errno === undefined ? os.errno.EIO : -errno);
  }
}

function negotiate(connection: Pointer): void {
  const info = copyFrom(connection, WANTED_CAPABILITIES + 4);
  info.writeInt32LE(
    info.readInt32LE(WANTED_CAPABILITIES) & ~UNWANTED_CAPABILITIES,
    WANTED_CAPABILITIES,
  );
  copyTo(connection, info);
}
