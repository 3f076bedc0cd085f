// Compares kube-proxy with HAProxy. See proxy-compare.ts.
import { fileURLToPath } from "node:url";
import { ok, run } from "../../support/run.ts";

/** Root needs no user namespace, which some hosts forbid. */
const UNSHARE = process.getuid?.() === 0 ? ["--net"] : ["--user", "--map-root-user", "--net"];

/**
 * Requires wrk and haproxy, which Debian provides.
 * @throws Error that names the missing program
 */
export default async function bench(args: string[] = []): Promise<Record<string, unknown>> {
  for (const tool of ["wrk", "haproxy", "nft"]) {
    if ((await run("which", [tool])).code !== 0) {
      throw new Error(`${tool} is not installed: apt-get install ${tool}`);
    }
  }
  const program = fileURLToPath(new URL("./proxy-compare.ts", import.meta.url));
  return JSON.parse(
    await ok("unshare", [...UNSHARE, process.execPath, program, args[0] ?? "5"], {
      timeoutMs: 600_000,
    }),
  );
}
