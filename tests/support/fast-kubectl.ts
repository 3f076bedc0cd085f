import { nodeEnvironment } from "@flotilla/cluster-tools/kubectl/environment.ts";
import { kubectl } from "@flotilla/kubectl";
import { systemClock, systemRandom } from "@flotilla/process";
import type { Result } from "./run.ts";

const TIMEOUT_MS = 600_000;

/** The discovery cache that commands share. */
type DiscoveryCache = Map<string, unknown>;

/**
 * Runs our own kubectl in this process. The real one takes 0.2 s of CPU time per command and this
 * one a hundredth of that, so tests use it for setup and assertions, and the real one for the
 * behavior under test.
 * @param cache of the same cluster
 */
export async function fastKubectl(
  args: string[],
  kubeconfig: string,
  cache: DiscoveryCache,
  stdin = "",
): Promise<Result> {
  let stdout = "";
  let stderr = "";
  const decoder = new TextDecoder();
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  const settings = {
    clock: systemClock,
    random: systemRandom,
    home: "/",
    kubeconfig,
    editor: "false",
    signal,
  };
  const code = await kubectl(args, {
    ...nodeEnvironment(settings),
    cache,
    input: async () => stdin,
    print: (text) =>
      void (stdout += typeof text === "string" ? text : decoder.decode(text, { stream: true })),
    printErr: (text) => void (stderr += text),
  });
  return { code, stdout, stderr };
}
