// Usage: npm run compare -- [WORD …]. Runs the scenarios of tests/upstream/differential with upstream's controllers and with ours, and
// prints the differences.
import { npmInstall, runDefault } from "./prepare.mjs";

npmInstall((text) => console.error(text));
process.exit(runDefault("tests/upstream/differential/main.ts", process.argv.slice(2)));
