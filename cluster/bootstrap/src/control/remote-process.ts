import { spawn } from "node:child_process";
import type { ClientConfig } from "@flotilla/client";
import { WebSocket } from "ws";

/** A program on a host of the cluster. It may run on this host, or on another one by the API server and the kubelet there. */
export interface Program {
  write(text: string): void;
  /** Ends the program's input. */
  end(): void;
  /** Everything that it has printed so far. */
  output(): string;
  errors(): string;
  /** Called whenever it has printed something. */
  onOutput: () => void;
  /** Resolves when it has ended, to why it failed. Undefined if it didn't. */
  readonly ended: Promise<string | undefined>;
}

/** Collects what a program prints. */
class Printed {
  onOutput: () => void = () => {};
  private readonly text = { output: "", errors: "" };

  output = (): string => this.text.output;
  errors = (): string => this.text.errors;

  add(stream: "output" | "errors", data: Buffer): void {
    this.text[stream] += data.toString("utf8");
    this.onOutput();
  }
}

/** Starts a program on this host. */
export function startHere([command, ...args]: readonly string[]): Program {
  const child = spawn(command!, args, { stdio: "pipe" });
  const printed = new Printed();
  child.stdout.on("data", (data) => printed.add("output", data));
  child.stderr.on("data", (data) => printed.add("errors", data));
  child.stdin.on("error", () => {}); // the program has ended, which is reported below
  const ended = new Promise<string | undefined>((resolve) => {
    child.once("error", (error) => resolve(error.message));
    child.once("close", (code) => resolve(code === 0 ? undefined : `${command} exited with ${code}: ${printed.errors().trim()}`));
  });
  return Object.assign(printed, { ended, write: (text: string) => void child.stdin.write(text), end: () => void child.stdin.end() });
}

/** The channels of the protocol, which are the first byte of each message. */
const [STDIN, STDOUT, STDERR, RESULT, CLOSE] = [0, 1, 2, 3, 255];
const PROTOCOL = "v5.channel.k8s.io";

/** Starts a program in a container of a pod in kube-system, as `kubectl exec -i` does. */
export function startInPod({ server, tls }: ClientConfig, pod: string, command: readonly string[]): Program {
  const query = new URLSearchParams({ stdin: "true", stdout: "true", stderr: "true" });
  for (const word of command) query.append("command", word);
  const url = `${server.replace(/^http/, "ws")}/api/v1/namespaces/kube-system/pods/${pod}/exec?${query}`;
  const socket = new WebSocket(url, [PROTOCOL], { ca: tls.ca, cert: tls.cert, key: tls.key });
  const printed = new Printed();
  const waiting: Buffer[] = [];
  const send = (channel: number, content: Buffer) => {
    const message = Buffer.concat([Buffer.of(channel), content]);
    if (socket.readyState === WebSocket.OPEN) socket.send(message);
    else waiting.push(message);
  };
  socket.on("open", () => {
    for (const message of waiting.splice(0)) socket.send(message);
  });
  const ended = new Promise<string | undefined>((resolve) => {
    socket.on("message", (message: Buffer) => {
      const content = message.subarray(1);
      if (message[0] === STDOUT) printed.add("output", content);
      else if (message[0] === STDERR) printed.add("errors", content);
      else if (message[0] === RESULT && content.length > 0) resolve(problemOf(content, printed));
    });
    socket.on("error", (error) => resolve(error.message));
    socket.on("close", () => resolve("the connection to the host has ended"));
  }).finally(() => socket.close());
  return Object.assign(printed, {
    ended,
    write: (text: string) => send(STDIN, Buffer.from(text)),
    end: () => send(CLOSE, Buffer.of(STDIN)),
  });
}

function problemOf(status: Buffer, printed: Printed): string | undefined {
  const { status: result, message = "" } = JSON.parse(status.toString("utf8")) as { status?: string; message?: string };
  return result === "Success" ? undefined : `${message}: ${printed.errors().trim()}`;
}
