import { spawn } from "node:child_process";
import { createInterface } from "node:readline";
import type { Install, Layout } from "@flotilla/cluster-spec";
import type { WebSocket } from "ws";
import { hostEnvironment, ownCommand } from "./cli-wrapper.ts";

export interface LabPorts {
  layout: Layout;
  install: Install;
}

/**
 * Connects a browser with `flotilla lab follow`, so that the page and the command line conduct the same labs. Each message is one line of
 * that command.
 */
export function followLabs({ layout, install }: LabPorts, socket: WebSocket, query: URLSearchParams): void {
  const language = query.get("language") === "es" ? "es" : "en";
  const child = spawn(ownCommand(layout, install), ["lab", "follow", "--language", language], {
    env: hostEnvironment(layout, install),
    stdio: "pipe",
  });
  let errors = "";
  child.stderr.setEncoding("utf8").on("data", (text) => (errors = (errors + text).slice(-1000)));
  createInterface({ input: child.stdout }).on("line", (line) => socket.send(line));
  child.stdin.on("error", () => {}); // it has ended
  child.on("error", (error) => (errors = error.message));
  child.on("close", () => {
    if (errors) socket.send(JSON.stringify({ problem: errors.trim() }));
    socket.close();
  });
  socket.on("message", (line) => child.stdin.write(`${String(line).replaceAll("\n", " ")}\n`));
  // At the end of its input, the process finishes a change to the cluster that it has begun, and then ends.
  socket.on("close", () => child.stdin.end());
}
