import { spawn } from "node:child_process";
import { createInterface } from "node:readline";
import type { Install, Layout } from "@flotilla/cluster-spec";
import type { WebSocket } from "ws";
import { cliWrapper, hostEnvironment } from "./cli-wrapper.ts";

export interface FollowDeps {
  layout: Layout;
  install: Install;
}

/**
 * Connects a browser to `flotilla lab follow` or `flotilla drill follow`, so that the dashboard and
 * the CLI run the same labs and drills. Each message is one line of that command's input or output.
 *
 * The command is a separate process, because `cluster/` can't import the code in `learn/`. This
 * also keeps that code out of flotillad's memory, and its crashes from stopping flotillad.
 */
export function follow(
  { layout, install }: FollowDeps,
  command: "lab" | "drill",
  socket: WebSocket,
  query: URLSearchParams,
): void {
  const language = query.get("language") === "es" ? "es" : "en";
  const child = spawn(cliWrapper(layout, install), [command, "follow", "--language", language], {
    env: hostEnvironment(layout, install),
    stdio: "pipe",
  });
  let errors = "";
  child.stderr.setEncoding("utf8").on("data", (text) => (errors = (errors + text).slice(-1000)));
  createInterface({ input: child.stdout }).on("line", (line) => socket.send(line));
  child.stdin.on("error", () => {}); // the process has exited
  child.on("error", (error) => (errors = error.message));
  child.on("close", () => {
    if (errors) socket.send(JSON.stringify({ problem: errors.trim() }));
    socket.close();
  });
  socket.on("message", (line) => child.stdin.write(`${String(line).replaceAll("\n", " ")}\n`));
  // On EOF, the process finishes any cluster change in progress and then exits.
  socket.on("close", () => child.stdin.end());
}
