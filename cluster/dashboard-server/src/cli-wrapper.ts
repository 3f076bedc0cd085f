import { mkdirSync, writeFileSync } from "node:fs";
import { userInfo } from "node:os";
import { dirname, join } from "node:path";
import { shellQuote } from "@flotilla/base";
import type { Install, Layout } from "@flotilla/cluster-spec";

/**
 * The environment of commands that run on the host for the dashboard's user. In it, `flotilla` and
 * `kubectl` target this cluster.
 */
export function hostEnvironment(layout: Layout, install: Install): Record<string, string> {
  const { homedir, username } = userInfo();
  return {
    HOME: homedir,
    USER: username,
    KUBECONFIG: layout.adminKubeconfig,
    FLOTILLA_HOME: dirname(layout.state),
    PATH: `${dirname(cliWrapper(layout, install))}:${install.path}`,
  };
}

/** Writes a `flotilla` wrapper script that targets this cluster, and returns its path. */
export function cliWrapper({ run, state }: Layout, { node, dist }: Install): string {
  const dir = join(run, "bin");
  const name = state.split("/").at(-1)!;
  mkdirSync(dir, { recursive: true });
  const command = `FLOTILLA_HOME=${shellQuote(dirname(state))} FLOTILLA_COMMAND=flotilla exec ${shellQuote(node)} ${shellQuote(join(dist, "cli.mjs"))} --name ${name} "$@"`;
  writeFileSync(join(dir, "flotilla"), `#!/bin/sh\n${command}\n`, { mode: 0o755 });
  return join(dir, "flotilla");
}
