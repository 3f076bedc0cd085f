import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { HostCluster } from "./host-cluster.ts";

/** Retries a URL until the port accepts connections. */
export const CURL =
  "curl --silent --include --max-time 10 --retry 20 --retry-delay 1 --retry-connrefused";

/**
 * Calls `use` while `kubectl port-forward` runs, as the chart's notes describe.
 * @param what the arguments, such as "-n lab service/flotilla 16443:6443"
 */
export async function whileForwarded<T>(
  cluster: HostCluster,
  what: string,
  use: () => Promise<T>,
): Promise<T> {
  const flag = mkdtempSync(join(tmpdir(), "flotilla-forward-"));
  const script = `kubectl port-forward ${what} >/dev/null 2>&1 &
while [ -e '${flag}' ]; do sleep 0.2; done
kill $!`;
  const forwarding = cluster.sh(script);
  const exited = forwarding.then(() => {
    if (existsSync(flag)) throw new Error(`kubectl port-forward ${what} has ended`);
    return undefined as never;
  });
  try {
    return await Promise.race([use(), exited]);
  } finally {
    rmSync(flag, { recursive: true, force: true });
    await forwarding;
  }
}
