// Usage: npm run conformance -- FOCUS. Runs upstream's end-to-end suite on a Flotilla cluster. --help lists the options.
import { ensureDocker, npmInstall, runDefault } from "./prepare.mjs";

const args = process.argv.slice(2);
const say = (text) => console.error(text);
npmInstall(say);
const startsCluster = !args.some((arg) => /^(--(list|page|kubeconfig|help)|-h)(=|$)/.test(arg));
const usesDocker = startsCluster && !/--runtime[= ](process|containerd)/.test(args.join(" "));
const stopDocker = usesDocker ? await ensureDocker(say) : undefined;
// After Ctrl-C, the command still has to delete its cluster. So this process waits for it.
process.on("SIGINT", () => {});
const code = runDefault("tests/upstream/conformance/main.ts", args, { cwd: process.cwd() });
await stopDocker?.();
process.exit(code);
