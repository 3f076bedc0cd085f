/**
 * Writes the directory for KUBEBUILDER_ASSETS. Its binaries are shell scripts that replace
 * themselves with Node.js.
 */
import { execFile } from "node:child_process";
import { hash } from "node:crypto";
import { mkdir, mkdtemp, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { shellQuote } from "@flotilla/base";

/** The absolute paths of Node.js and of the directory with the bundles. */
export interface Installation {
  node: string;
  dist: string;
}

const SERVERS = ["etcd", "kube-apiserver"];

/**
 * Creates or updates an installation's directory below `parent`, and returns its path. Each file is
 * replaced atomically, so this may run concurrently with itself and with tests.
 * @throws Error if a component can't be run, or the directory can't be written
 */
export async function writeAssets(parent: string, { node, dist }: Installation): Promise<string> {
  const directory = join(parent, hash("sha256", `${node}\0${dist}`).slice(0, 12));
  const header = `#!/bin/sh\n# Written by "flotilla envtest".\n`;
  const launcher = join(dist, "envtest.mjs");

  const serverScript = async (name: string) => {
    // envtest reads each server's --help before every start. Starting Node.js for that would add a
    // third to the time until it is ready.
    const { stdout: help } = await promisify(execFile)(
      node,
      [launcher, String(process.pid), name, "--help"],
      { env: {} },
    );
    const printHelp = `if [ "$*" = --help ]; then\n  printf %s ${shellQuote(help)}\n  exit\nfi\n`;
    return `${header}${printHelp}exec ${[node, launcher].map(shellQuote).join(" ")} "$PPID" ${name} "$@"\n`;
  };
  const scripts = new Map(
    await Promise.all(SERVERS.map(async (name) => [name, await serverScript(name)] as const)),
  );
  scripts.set(
    "kubectl",
    `${header}exec ${shellQuote(node)} ${shellQuote(join(dist, "kubectl.mjs"))} "$@"\n`,
  );

  await mkdir(directory, { recursive: true });
  const staging = await mkdtemp(join(directory, ".new-"));
  try {
    for (const [name, script] of scripts) {
      await writeFile(join(staging, name), script, { mode: 0o755 });
      await rename(join(staging, name), join(directory, name));
    }
  } finally {
    await rm(staging, { recursive: true });
  }
  return directory;
}
