import { runMain } from "@flotilla/process";
import { createWatchdog } from "./assemble.ts";

await runMain(
  "flotilla-watchdog",
  "Starts flotillad again whenever it has died.",
  {
    name: { type: "string", default: "", help: "the name that a running flotillad holds: an abstract unix socket" },
    command: { type: "string", default: "[]", help: "what starts flotillad: a JSON array of the program and its arguments" },
    "log-file": { type: "string", default: "/dev/null", help: "where its output is added" },
  },
  async (flags, ports) => createWatchdog(ports, { name: flags.name, command: JSON.parse(flags.command), logFile: flags["log-file"] }),
);
