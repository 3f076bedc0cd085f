import { homedir } from "node:os";
import { kubectl } from "@flotilla/kubectl";
import { systemClock, systemRandom } from "@flotilla/process";
import { exitOnUncaughtError, exitWithError } from "@flotilla/process/terminal.ts";
import { nodeEnvironment } from "./environment.ts";

process.title = "kubectl";
const { env } = process;
const interrupted = new AbortController();
process.once("SIGINT", () => interrupted.abort());
exitOnUncaughtError();
process.stdout.on("error", () => process.exit(1)); // happens with `kubectl logs … | head`

const environment = nodeEnvironment({
  clock: systemClock,
  random: systemRandom,
  signal: interrupted.signal,
  home: env.HOME ?? homedir(),
  kubeconfig: env.KUBECONFIG || undefined,
  editor: env.KUBE_EDITOR || env.EDITOR || "vi",
});
const code = await kubectl(process.argv.slice(2), {
  ...environment,
  onBug: (error) => exitWithError(error, 1),
});
// A watch or stdin may still be open.
process.stdout.write("", () => process.exit(code));
