import { spawn } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { mkdir, readdir, readFile, stat, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { text } from "node:stream/consumers";
import type { Clock, Random } from "@flotilla/base";
import { createNodeHttp } from "@flotilla/client/rest/node-http.ts";
import type { Connection, Context, Environment, Files } from "@flotilla/kubectl";
import { loadTlsConfig } from "./tls.ts";
import { openChannel } from "./web-socket.ts";

export interface NodeSettings {
  readonly clock: Clock;
  readonly random: Random;
  readonly home: string;
  readonly kubeconfig: string | undefined;
  readonly editor: string;
  readonly signal: AbortSignal;
}

/** Runs @flotilla/kubectl on the host's file system and network. */
export function nodeEnvironment({
  clock,
  random,
  home,
  kubeconfig,
  editor,
  signal,
}: NodeSettings): Environment {
  const path = kubeconfig ?? join(home, ".kube/config");
  return {
    clock,
    random,
    signal,
    kubeconfig: path,
    files: FILES,
    cache: new Map(),
    connect: (context) => connection(context, path),
    input: () => text(process.stdin),
    stdin: process.stdin,
    ...(process.stdin.isTTY ? { terminal: { enterRawMode } } : {}),
    print: (output) => void process.stdout.write(output),
    printErr: (output) => void process.stderr.write(output),
    edit: (content) => edit(content, editor),
  };
}

function enterRawMode(): () => void {
  process.stdin.setRawMode(true);
  return () => process.stdin.setRawMode(false);
}

const absent = (error: NodeJS.ErrnoException): undefined => {
  if (["ENOENT", "ENOTDIR", "EISDIR"].includes(error.code ?? "")) return undefined;
  throw error;
};

const FILES: Files = {
  read: (path) => readFile(path).catch(absent),
  write: (path, content) => writeFile(path, content),
  list: (path) => readdir(path).catch(absent),
  mkdirAll: async (path) => void (await mkdir(path, { recursive: true })),
  mode: async (path) => (await stat(path)).mode & 0o777,
};

/**
 * Connects to the API server of a context.
 * @param kubeconfig the path to which the context's file names are relative
 */
export function connection(context: Context, kubeconfig: string): Connection {
  const tls = loadTlsConfig(context, dirname(kubeconfig));
  const http = createNodeHttp(context.server, tls);
  return {
    ...http,
    upgrade: (
      path: string,
      headers: Record<string, string | string[]>,
      protocols: readonly string[],
    ) => openChannel(context.server + path, { headers, protocols, tls }),
  };
}

/**
 * Opens the user's editor with a file.
 * @throws Error if the editor fails
 */
async function edit(content: string, editor: string): Promise<string> {
  const dir = mkdtempSync(join(tmpdir(), "kubectl-edit-"));
  const file = join(dir, "object.yaml");
  try {
    writeFileSync(file, content);
    const child = spawn("sh", ["-c", `${editor} "$1"`, "sh", file], { stdio: "inherit" });
    const code = await new Promise<number | null>((resolve) => child.on("close", resolve));
    if (code !== 0) {
      throw new Error(`there was a problem with the editor ${JSON.stringify(editor)}`);
    }
    return readFileSync(file, "utf8");
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
}
