import { join } from "node:path";
import { shellQuote } from "@flotilla/base";
import type { Install } from "../install.ts";

const execBundle = (install: Install, bundle: string, args: readonly string[] = []): string =>
  `exec ${[install.node, join(install.dist, `${bundle}.mjs`), ...args].map(shellQuote).join(" ")} "$@"`;

/** Returns a shell script that runs a bundle with `args`, followed by its own arguments. */
export const bundleScript = (install: Install, bundle: string, ...args: string[]): string =>
  `#!/bin/sh\n${execBundle(install, bundle, args)}\n`;

export interface EtcdctlOptions {
  /** Upstream's etcdctl. Default: ours. */
  program?: string | undefined;
  /**
   * Whether the cluster runs our etcd, which can't read the data directories that upstream's
   * `snapshot restore` writes.
   */
  restoresOwnFormat: boolean;
}

/**
 * Returns a shell script that runs etcdctl, including the two commands that etcd 3.5 has in both
 * etcdctl and etcdutl.
 */
export function etcdctlScript(
  install: Install,
  { program, restoresOwnFormat }: EtcdctlOptions,
): string {
  const toEtcdutl = `case " $* " in *" snapshot restore "*|*" snapshot status "*) ${execBundle(install, "etcdutl", ["--as-etcdctl"])} ;; esac`;
  const run = program ? `exec ${shellQuote(program)} "$@"` : execBundle(install, "etcdctl");
  return `${["#!/bin/sh", ...(restoresOwnFormat ? [toEtcdutl] : []), run].join("\n")}\n`;
}
