// Usage: npm run referee -- [FLAG …] [FOLDER …]. Compares the answers of upstream's kube-apiserver with ours (tests/upstream/api-fuzzer).
import { npmInstall, runDefault } from "./prepare.mjs";

npmInstall((text) => console.error(text));
process.exit(runDefault("tests/upstream/api-fuzzer/main.ts", process.argv.slice(2)));
