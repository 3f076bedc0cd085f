import { type ChildProcess, spawn } from "node:child_process";
import { closeSync } from "node:fs";
import { Socket } from "node:net";
import { constants } from "node:os";
import { type Clock, type Timer, unlessErrorCode } from "@flotilla/base";
import { inTerminal, resizeTerminal } from "@flotilla/cri/terminal.ts";
import { pipe } from "@flotilla/linux/syscalls.ts";
import { listChildren } from "@flotilla/process/proc.ts";
import type { BidiStream } from "@flotilla/rpc";
import type { ExecReply, ExecRequest, ExecStart, TerminalSize } from "@flotilla/rpc/node";
import type { Node } from "./node.ts";

/**
 * After the command has exited, its output is read until none has come for this long. Background
 * processes may keep the pipes open.
 */
const DRAIN_MS = 250;
const MAX_TERMINAL_SIZE = 1000;

type Stream = BidiStream<ExecRequest, ExecReply>;

const isValid = ({ columns, rows }: TerminalSize): boolean =>
  [columns, rows].every((value) => value > 0 && value <= MAX_TERMINAL_SIZE);

/** Returns the command prefix that sets the size of a new terminal before anything can read it. */
const withSize = (size: TerminalSize): string[] =>
  isValid(size)
    ? ["/bin/sh", "-c", `stty rows ${size.rows} cols ${size.columns}; exec "$@"`, "sh"]
    : [];

/**
 * Serves one call of Exec.
 * @param runningNode throws if the node is off
 */
export function serveExec(stream: Stream, runningNode: () => Node, clock: Clock): void {
  let session: Session | undefined;
  stream.onRequest = ({ kind }) => {
    try {
      if (kind?.$case === "start") {
        session ??= new Session(stream, runningNode(), kind.value, clock);
      } else if (kind?.$case === "stdin") {
        session?.write(kind.value);
      } else if (kind?.$case === "resize") {
        session?.resize(kind.value);
      }
    } catch (error) {
      stream.fail(error);
    }
  };
  stream.call.onClose = () => session?.hangUp();
}

/**
 * A running command. It has real pipes, because Node's own are sockets, which can't be opened as
 * /dev/stdout.
 */
class Session {
  private readonly stream: Stream;
  private readonly clock: Clock;
  private readonly child: ChildProcess;
  /** Whether the child is nsenter(1), which runs the command as its own child. */
  private readonly isWrapped: boolean;
  private readonly stdin: Socket;
  private readonly outputs: Socket[];
  private exitCode: number | undefined;
  private drainTimer: Timer | undefined;

  constructor(
    stream: Stream,
    { config, sandbox }: Node,
    { command, env, terminal }: ExecStart,
    clock: Clock,
  ) {
    this.stream = stream;
    this.clock = clock;

    const inShell = [...(config.shell?.argv ?? []), ...command];
    // The terminal is opened inside the PID namespace, because a shell can't hand it back to a
    // process group that it doesn't see.
    const [executable = "", ...args] = [
      ...sandbox.enter(),
      ...(terminal ? inTerminal([...withSize(terminal), ...inShell]) : inShell),
    ];
    this.isWrapped = sandbox.hasPidNamespace;

    const stdin = pipe();
    const stdout = pipe();
    const stderr = pipe();
    const stdio = [stdin.reader, stdout.writer, stderr.writer];
    this.stdin = new Socket({ fd: stdin.writer, readable: false });
    this.stdin.on("error", () => {}); // the command may exit without reading its input
    this.outputs = [this.forward(stdout.reader, "stdout"), this.forward(stderr.reader, "stderr")];

    try {
      this.child = spawn(executable, args, {
        detached: true,
        cwd: "/",
        stdio,
        env: { ...config.shell?.env, ...env, SHELL: "/bin/sh" },
      });
    } catch (error) {
      this.closePipes();
      throw error;
    } finally {
      for (const fd of stdio) closeSync(fd);
    }

    this.child.once("error", (error) => stream.fail(error));
    this.child.once("exit", (code, signal) => {
      this.exitCode = code ?? 128 + (signal ? constants.signals[signal] : 0);
      this.finishWhenDrained();
    });
    stream.call.onDrain = () => {
      for (const output of this.outputs) output.resume();
      this.finishWhenDrained();
    };
  }

  write(data: Buffer): void {
    if (data.length === 0) {
      this.stdin.end();
    } else {
      this.stdin.write(
        data,
        (error) => error || this.stream.send({ kind: { $case: "stdinRead", value: {} } }),
      );
    }
  }

  resize(size: TerminalSize): void {
    const { pid } = this.child;
    const script = pid && this.isWrapped ? listChildren(pid)[0] : pid;
    if (isValid(size) && script) void resizeTerminal(this.clock, script, size.columns, size.rows);
  }

  /**
   * Closes the session after the call has ended. A command that is still running gets SIGHUP, as
   * from sshd.
   */
  hangUp(): void {
    const { pid } = this.child;
    if (pid && this.exitCode === undefined) {
      unlessErrorCode(["ESRCH", "EPERM"], () => process.kill(-pid, "SIGHUP"));
    }
    this.closePipes();
  }

  private forward(fd: number, name: "stdout" | "stderr"): Socket {
    const output = new Socket({ fd, writable: false });
    output.on("data", (value: Buffer) => {
      this.stream.send({ kind: { $case: name, value } });
      if (!this.stream.call.writable) output.pause();
      this.finishWhenDrained();
    });
    output.on("error", (error) => this.stream.fail(error));
    output.once("end", () => this.finishWhenDrained());
    return output;
  }

  private finishWhenDrained(): void {
    const { exitCode, outputs } = this;
    this.drainTimer?.cancel();
    if (exitCode === undefined || !this.stream.call.writable) return;
    const finish = () => {
      this.closePipes();
      this.stream.send({ kind: { $case: "exitCode", value: exitCode } });
      this.stream.end();
    };
    if (outputs.every(({ readableEnded }) => readableEnded)) return finish();
    // If this process wasn't scheduled for the whole time, the second timer lets it read the pipes
    // first.
    this.drainTimer = this.clock.setTimeout(() => {
      this.drainTimer = this.clock.setTimeout(finish, 1);
    }, DRAIN_MS);
  }

  private closePipes(): void {
    this.drainTimer?.cancel();
    for (const socket of [this.stdin, ...this.outputs]) socket.destroy();
  }
}
