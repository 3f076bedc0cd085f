import { type ChildProcess, spawn } from "node:child_process";
import { userInfo } from "node:os";
import type { Clock } from "@flotilla/base";
import type { Install, Layout } from "@flotilla/cluster-spec";
import { inTerminal, resizeTerminal } from "@flotilla/cri/terminal.ts";
import type { WebSocket } from "ws";
import { hostEnvironment } from "./cli-wrapper.ts";
import { prepareHostShell } from "./host-shell.ts";

/** Backpressure limit. Above it, the terminal's output is paused. */
const MAX_UNREAD_BYTES = 1024 * 1024;
const MAX_SIZE = 1000;
/** The script that starts a shell in a pod. It prefers bash if the image has it. */
const POD_SHELL = "command -v bash >/dev/null && exec bash; exec sh";

interface Command {
  argv: string[];
  cwd: string;
  env: Record<string, string>;
  cleanUp?: () => void;
}

export interface TerminalDeps {
  clock: Clock;
  /**
   * Returns the command line that opens a shell on a node.
   * @throws UsageError
   */
  nodeShell: (node: string) => string[];
  layout: Layout;
  install: Install;
}

/**
 * Connects a browser to a shell on the host, on a node or in a pod, as the user who started the
 * cluster.
 */
export function openTerminal(deps: TerminalDeps, socket: WebSocket, query: URLSearchParams): void {
  let child: ChildProcess;
  try {
    const { argv, cwd, env, cleanUp } = buildShellCommand(deps, query);
    const [executable, ...args] = inTerminal(argv);
    child = spawn(executable!, args, {
      cwd,
      env: { ...env, TERM: "xterm-256color", SHELL: "/bin/sh" },
      stdio: "pipe",
    });
    if (cleanUp) child.on("close", cleanUp);
  } catch (error) {
    socket.send(Buffer.from(`${(error as Error).message}\r\n`));
    return socket.close();
  }

  const resize = (columns: number, rows: number) => {
    const isSize = [columns, rows].every(
      (value) => Number.isInteger(value) && value > 0 && value <= MAX_SIZE,
    );
    if (isSize && child.pid) void resizeTerminal(deps.clock, child.pid, columns, rows);
  };

  const show = (data: Buffer) => {
    socket.send(data, () => socket.bufferedAmount <= MAX_UNREAD_BYTES && child.stdout?.resume());
    if (socket.bufferedAmount > MAX_UNREAD_BYTES) child.stdout?.pause();
  };

  child.stdout?.on("data", show);
  child.stderr?.on("data", show);
  child.stdin?.on("error", () => {}); // the shell has exited
  child.on("error", (error) => show(Buffer.from(`${error.message}\r\n`)));
  child.on("close", () => socket.close());

  socket.on("close", () => child.kill("SIGHUP"));
  socket.on("message", (data: Buffer, isBinary) => {
    if (isBinary) return void child.stdin?.write(data);
    const size = parseSize(data.toString("utf8"));
    if (size) resize(size.columns, size.rows);
  });
  resize(Number(query.get("columns")), Number(query.get("rows")));
}

function parseSize(text: string): { columns: number; rows: number } | undefined {
  try {
    return JSON.parse(text) as { columns: number; rows: number };
  } catch {
    return undefined; // not sent by our dashboard
  }
}

/**
 * Returns the command that opens the requested shell: on a node, in a pod or on the host.
 * @throws UsageError if the node doesn't exist or isn't running
 */
function buildShellCommand(
  { nodeShell, layout, install }: TerminalDeps,
  query: URLSearchParams,
): Command {
  const { homedir } = userInfo();
  const host = hostEnvironment(layout, install);
  const [node, pod, container] = ["node", "pod", "container"].map((name) => query.get(name));
  if (node) return { argv: nodeShell(node), cwd: homedir, env: host };
  if (pod) {
    const [namespace = "", name = ""] = pod.split("/");
    const containerFlag = container ? [`--container=${container}`] : [];
    const argv = [
      "kubectl",
      "exec",
      "-it",
      `--namespace=${namespace}`,
      ...containerFlag,
      `pod/${name}`,
      "--",
      "sh",
      "-c",
      POD_SHELL,
    ];
    return { argv, cwd: homedir, env: host };
  }
  return { ...prepareHostShell(layout, host), cwd: homedir };
}
