#!/usr/bin/env node
import { launch } from "./launch.mjs";
import { installSystemPackages } from "./system-packages.mjs";

const [command, ...args] = process.argv.slice(2);
if (
  ["up", "init", "join", "check"].includes(command) &&
  process.platform === "linux" &&
  !args.includes("--help") &&
  !args.includes("-h")
) {
  const log = (text) => process.stderr.write(` • ${text}\n`);
  const installCommand = installSystemPackages(log);
  if (installCommand) {
    process.stderr.write(
      ` ✗ this host is missing tools that cluster networking requires\n   Install them, for example with: ${installCommand}\n`,
    );
    process.exit(1);
  }
}
await launch("cli");
