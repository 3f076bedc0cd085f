import { runMain } from "@flotilla/process";
import { createWatchdog } from "./app.ts";

await runMain(
  "flotilla-watchdog",
  "Restarts flotillad whenever it exits.",
  {
    name: {
      type: "string",
      default: "",
      help: "the name that a running flotillad holds: an abstract unix socket",
    },
    command: {
      type: "string",
      default: "[]",
      help: "the command that starts flotillad, as a JSON array",
    },
    "log-file": {
      type: "string",
      default: "/dev/null",
      help: "the file to which its output is appended",
    },
  },
  async (flags, deps) =>
    createWatchdog(deps, {
      name: flags.name,
      command: JSON.parse(flags.command),
      logFile: flags["log-file"],
    }),
);
