import { spawn } from "node:child_process";
import { buffer } from "node:stream/consumers";
import { systemClock } from "@flotilla/process/system-clock.ts";
import { exitOnUncaughtError } from "@flotilla/process/terminal.ts";
import { runEtcdctl } from "./program.ts";
import { saveFile } from "./save-file.ts";

process.title = "etcdctl";
exitOnUncaughtError();
process.stdout.on("error", () => process.exit(1)); // happens with `etcdctl watch … | head`
const interruption = () => {
  const controller = new AbortController();
  for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => controller.abort());
  return controller.signal;
};
const run = (
  [executable, ...args]: readonly string[],
  variables: Readonly<Record<string, string>>,
) =>
  new Promise<number>((resolve, reject) => {
    const child = spawn(executable!, args, {
      stdio: ["ignore", "inherit", "inherit"],
      env: { ...process.env, ...variables },
    });
    child.on("error", reject);
    child.on("exit", (code) => resolve(code ?? 1));
  });
const code = await runEtcdctl(
  {
    clock: systemClock,
    print: (text) => void process.stdout.write(text),
    printErr: (text) => void process.stderr.write(text),
    input: () => buffer(process.stdin),
    run,
    save: saveFile,
    interruption,
  },
  process.argv.slice(2),
);
process.exitCode = code || process.exitCode;
