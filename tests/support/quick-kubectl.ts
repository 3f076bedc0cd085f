import { nodeEnvironment } from "@flotilla/cli/kubectl/environment.ts";
import { kubectl } from "@flotilla/kubectl";
import { systemClock, systemRandom } from "@flotilla/process";
import type { Result } from "./run.ts";

const LIMIT_MS = 600_000;

/** What commands have learned about the server, such as its kinds. */
type Memory = Map<string, unknown>;

/**
 * Runs our own kubectl in this process. The real one needs 0.2 s of processor time for each command and this one a hundredth of that, so
 * tests use it to prepare and to look. What they test, they do with the real one.
 * @param memory of the same cluster
 */
export async function quickKubectl(args: string[], kubeconfig: string, memory: Memory, stdin = ""): Promise<Result> {
  let [stdout, stderr] = ["", ""];
  const decoder = new TextDecoder();
  const signal = AbortSignal.timeout(LIMIT_MS);
  const settings = { clock: systemClock, random: systemRandom, home: "/", kubeconfig, editor: "false", signal };
  const code = await kubectl(args, {
    ...nodeEnvironment(settings),
    cache: memory,
    input: async () => stdin,
    print: (text) => void (stdout += typeof text === "string" ? text : decoder.decode(text, { stream: true })),
    printErr: (text) => void (stderr += text),
  });
  return { code, stdout, stderr };
}
