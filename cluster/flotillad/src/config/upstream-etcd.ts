import type { UpstreamEtcd } from "@flotilla/cluster-spec";
import { SpecError } from "@flotilla/cluster-spec";
import { run } from "@flotilla/process/command.ts";

/**
 * Runs a binary with --version.
 * @throws SpecError if it isn't etcd
 */
export async function upstreamEtcd(binary: string): Promise<UpstreamEtcd> {
  const text = await run([binary, "--version"]).catch((error: Error) => {
    throw new SpecError(`--etcd-binary ${binary}: ${error.message}`, { cause: error });
  });
  const version = versionIn(text);
  if (!version)
    throw new SpecError(
      `--etcd-binary ${binary}: this is not etcd, since --version prints "${text.split("\n")[0]}"`,
    );
  return { binary, version };
}

export const versionIn = (text: string): string | undefined =>
  /^etcd Version: (\d+\.\d+\.\d+[-.\w]*)$/m.exec(text)?.[1];
