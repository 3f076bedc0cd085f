import { existsSync, readdirSync } from "node:fs";
import { createServer } from "node:net";
import { AGENT_PORT } from "./agent-port.ts";
import type { Terminal } from "./output.ts";

/**
 * A preflight check. `problem` resolves to an error message, or to undefined if the check passes.
 */
export interface Check {
  /** The name for `--ignore-preflight-errors`, as in kubeadm. */
  name: string;
  problem(): Promise<string | undefined>;
}

const checkName = (kind: string, path: string): string => `${kind}-${path.replaceAll("/", "-")}`;

export const isRoot: Check = {
  name: "IsPrivilegedUser",
  problem: async () => (process.getuid?.() === 0 ? undefined : "user is not running as root"),
};

export const fileAvailable = (path: string): Check => ({
  name: checkName("FileAvailable", path),
  problem: async () => (existsSync(path) ? `${path} already exists` : undefined),
});

export const dirAvailable = (path: string): Check => ({
  name: checkName("DirAvailable", path),
  problem: async () =>
    existsSync(path) && readdirSync(path).length > 0 ? `${path} is not empty` : undefined,
});

export const portOpen = (port: number): Check => ({
  name: `Port-${port}`,
  problem: () =>
    new Promise((resolve) => {
      const server = createServer();
      server.on("error", () => resolve(`Port ${port} is in use`));
      server.listen({ port }, () => server.close(() => resolve(undefined)));
    }),
});

export const inPath = (binary: string, path: string): Check => ({
  name: checkName("FileExisting", binary),
  problem: async () =>
    path.split(":").some((dir) => existsSync(`${dir}/${binary}`))
      ? undefined
      : `${binary} not found in system path`,
});

/**
 * Runs all checks. Failures of those in `ignored` are only warnings.
 * @throws Error after printing all other failures
 */
export async function runChecks(
  checks: readonly Check[],
  ignored: readonly string[],
  terminal: Terminal,
): Promise<void> {
  const fatal: string[] = [];
  const names = new Set(ignored.map((name) => name.toLowerCase()));
  for (const { name, problem } of checks) {
    const found = await problem();
    if (found === undefined) continue;
    if (names.has("all") || names.has(name.toLowerCase())) {
      terminal.warn(`\t[WARNING ${name}]: ${found}`);
    } else {
      fatal.push(`\t[ERROR ${name}]: ${found}`);
    }
  }
  if (fatal.length === 0) return;
  terminal.warn(`[preflight] Some fatal errors occurred:\n${fatal.join("\n")}`);
  terminal.warn(
    "[preflight] If you know what you are doing, you can make a check non-fatal with `--ignore-preflight-errors=...`",
  );
  throw new Error("preflight checks failed");
}

const BINARIES = ["crun", "catatonit", "ip", "nft", "nsenter", "unshare", "mount"];

/** Returns the preflight checks for every node. */
export const nodeChecks = (path: string): Check[] => [
  ...BINARIES.map((binary) => inPath(binary, path)),
  portOpen(10250),
  portOpen(AGENT_PORT),
];
