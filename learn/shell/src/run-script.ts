import { Process, type System } from "./process.ts";
import { createShell } from "./programs/index.ts";
import { Input } from "./streams.ts";

const TERMINATED = 143;
const MAX_TEXT = 100_000;
const HOME = "/root";

/**
 * Runs a script as `sh -eu -c` does, without input. Resolves to its exit code and the tails of
 * stdout and stderr. The signal kills it.
 */
export async function runScript(
  system: System,
  script: string,
  values: Readonly<Record<string, unknown>>,
  signal?: AbortSignal,
): Promise<{ code: number; output: string; errors: string }> {
  const variables = new Map(
    Object.entries({ HOME, PATH: "/usr/bin:/bin", ...values }).map(([name, value]) => [
      name,
      String(value),
    ]),
  );
  const texts = { output: "", errors: "" };
  const into = (name: keyof typeof texts) => ({
    write: (text: string) => void (texts[name] = (texts[name] + text).slice(-MAX_TEXT)),
  });
  const streams = { input: Input.of(""), output: into("output"), errors: into("errors") };
  const process = new Process({ system, words: ["sh"], variables, dir: HOME, ...streams });
  const shell = createShell(process, "sh");
  for (const option of ["errexit", "nounset"] as const) shell.options.add(option);
  const stop = () => process.kill(TERMINATED);
  signal?.addEventListener("abort", stop, { once: true });
  if (signal?.aborted) stop();
  const code = await process.run(() => shell.main(script));
  signal?.removeEventListener("abort", stop);
  return { code, ...texts };
}
