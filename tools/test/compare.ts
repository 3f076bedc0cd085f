// `npm run compare` runs the differential tests, which compare Flotilla's components with
// upstream's binaries.
import { exitWithUsage, flushAndExit, runMain } from "../lib/command.ts";

const USAGE = `Usage:
  npm run compare -- api [FLAG...] [DIRECTORY...]    fuzz the API server against kube-apiserver
  npm run compare -- controllers [WORD...]           run scenarios on both controller managers and schedulers
  npm run compare -- kubelets [WORD...]              run pods on both kubelets
  npm run compare -- failures [WORD...]              cause the same failures in both distributions
  npm run compare -- flags                           record upstream's flags for their test

Each has --help.`;
const DIFFERENTIAL = "tests/upstream/differential/main.ts";

const [target, ...args] = process.argv.slice(2);
if (target === "api") {
  flushAndExit(await runMain("tests/upstream/api-fuzzer/main.ts", args));
} else if (target === "controllers") {
  flushAndExit(await runMain(DIFFERENTIAL, args));
} else if (target === "kubelets") {
  flushAndExit(await runMain(DIFFERENTIAL, ["--kubelets", ...args]));
} else if (target === "failures") {
  flushAndExit(await runMain("tests/upstream/failures/main.ts", args));
} else if (target === "flags") {
  flushAndExit(await runMain("tests/upstream/flags/record.ts", args));
} else {
  exitWithUsage(USAGE);
}
