// Usage: npm run conformance -- FOCUS. Runs upstream's end-to-end suite on a Flotilla cluster. --help
// lists the options.
import { installClients } from "@flotilla/testing/clients.ts";
import { flushAndExit, logToStderr, runMain } from "../lib/command.ts";
import { ensureDocker } from "../lib/host.ts";

const args = process.argv.slice(2);
const startsCluster = !args.some((arg) => /^(--(list|page|kubeconfig|help)|-h)(=|$)/.test(arg));
const usesDocker = startsCluster && !/--runtime[= ](process|containerd)/.test(args.join(" "));
if (startsCluster) installClients();
const stopDocker = usesDocker ? await ensureDocker(logToStderr) : undefined;
// While it has a cluster, the suite handles Ctrl-C itself and then returns. Before that, only
// dockerd has to be stopped.
process.on("SIGINT", async () => {
  if (process.listenerCount("SIGINT") > 1) return;
  await stopDocker?.();
  process.exit(130);
});
const code = await runMain("tests/upstream/conformance/main.ts", args);
await stopDocker?.();
flushAndExit(code);
