import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { COMMANDS } from "@flotilla/kubectl";
import { kubectl } from "@flotilla/testing/clients.ts";
import { ROOT } from "./run.ts";

/** Arguments that our kubectl doesn't support in commands that it otherwise implements. */
const UNSUPPORTED = [
  "*go-template*",
  "*--raw*",
  "port-forward*",
  "proxy*",
  "*--prune*",
  "*' -k '*",
  "*' -v='*",
];

/**
 * Creates a `kubectl` wrapper that runs our implementation, and returns its directory. Unsupported
 * commands fall back to the real kubectl, so that a session can continue.
 */
export function builtinKubectl(within: string): string {
  const dir = join(within, ".own");
  mkdirSync(dir);
  const script = `#!/bin/sh
case "$*" in ${UNSUPPORTED.join("|")}) exec ${kubectl()} "$@";; esac
case "$1" in ${COMMANDS.map(({ name }) => name).join("|")}) exec ${process.execPath} ${join(ROOT, "dist/kubectl.mjs")} "$@";; esac
exec ${kubectl()} "$@"
`;
  writeFileSync(join(dir, "kubectl"), script, { mode: 0o755 });
  return dir;
}
