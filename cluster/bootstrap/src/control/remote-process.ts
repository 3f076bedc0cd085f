import { spawn } from "node:child_process";
import type { ClientConfig } from "@flotilla/client";
import { WebSocket } from "ws";

/** A process on a cluster host: either local, or run through the API server's exec endpoint. */
export interface HostProcess {
  write(text: string): void;
  /** Closes stdin. */
  closeStdin(): void;
  /** All stdout so far. */
  output(): string;
  errors(): string;
  /** Called on every write to stdout or stderr. */
  onOutput: () => void;
  /** Resolves on exit, to an error message, or to undefined on success. */
  readonly exited: Promise<string | undefined>;
}

/** Buffers stdout and stderr. */
class OutputBuffer {
  onOutput: () => void = () => {};
  private readonly text = { output: "", errors: "" };

  output = (): string => this.text.output;
  errors = (): string => this.text.errors;

  add(stream: "output" | "errors", data: Buffer): void {
    this.text[stream] += data.toString("utf8");
    this.onOutput();
  }
}

/** Starts a local process. */
export function startLocal([command, ...args]: readonly string[]): HostProcess {
  const child = spawn(command!, args, { stdio: "pipe" });
  const buffer = new OutputBuffer();
  child.stdout.on("data", (data) => buffer.add("output", data));
  child.stderr.on("data", (data) => buffer.add("errors", data));
  child.stdin.on("error", () => {}); // the process has exited, which is reported below
  const exited = new Promise<string | undefined>((resolve) => {
    child.once("error", (error) => resolve(error.message));
    child.once("close", (code) => resolve(code === 0 ? undefined : `${command} exited with ${code}: ${buffer.errors().trim()}`));
  });
  return Object.assign(buffer, { exited, write: (text: string) => void child.stdin.write(text), closeStdin: () => void child.stdin.end() });
}

/** The first byte of each message is the channel. */
const STDIN = 0;
const STDOUT = 1;
const STDERR = 2;
const RESULT = 3;
const CLOSE = 255;
const PROTOCOL = "v5.channel.k8s.io";

/** Starts a process in a pod in kube-system, like `kubectl exec -i`. */
export function startInPod({ server, tls }: ClientConfig, pod: string, command: readonly string[]): HostProcess {
  const query = new URLSearchParams({ stdin: "true", stdout: "true", stderr: "true" });
  for (const arg of command) query.append("command", arg);
  const url = `${server.replace(/^http/, "ws")}/api/v1/namespaces/kube-system/pods/${pod}/exec?${query}`;
  const socket = new WebSocket(url, [PROTOCOL], { ca: tls.ca, cert: tls.cert, key: tls.key });
  const buffer = new OutputBuffer();
  const queued: Buffer[] = [];
  const send = (channel: number, content: Buffer) => {
    const message = Buffer.concat([Buffer.of(channel), content]);
    if (socket.readyState === WebSocket.OPEN) socket.send(message);
    else queued.push(message);
  };
  socket.on("open", () => {
    for (const message of queued.splice(0)) socket.send(message);
  });
  const exited = new Promise<string | undefined>((resolve) => {
    socket.on("message", (message: Buffer) => {
      const content = message.subarray(1);
      if (message[0] === STDOUT) buffer.add("output", content);
      else if (message[0] === STDERR) buffer.add("errors", content);
      else if (message[0] === RESULT && content.length > 0) resolve(exitErrorOf(content, buffer));
    });
    socket.on("error", (error) => resolve(error.message));
    socket.on("close", () => resolve("the connection to the host was closed"));
  }).finally(() => socket.close());
  return Object.assign(buffer, {
    exited,
    write: (text: string) => send(STDIN, Buffer.from(text)),
    closeStdin: () => send(CLOSE, Buffer.of(STDIN)),
  });
}

function exitErrorOf(status: Buffer, buffer: OutputBuffer): string | undefined {
  const { status: result, message = "" } = JSON.parse(status.toString("utf8")) as { status?: string; message?: string };
  return result === "Success" ? undefined : `${message}: ${buffer.errors().trim()}`;
}
