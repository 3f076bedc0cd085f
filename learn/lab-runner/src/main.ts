import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { runMain } from "@flotilla/process";
import { createLabRunner } from "./app.ts";

const environment = Object.fromEntries(
  Object.entries(process.env).flatMap(([name, value]) => (value === undefined ? [] : [[name, value]])),
);
const moduleDir = dirname(fileURLToPath(import.meta.url));

await runMain(
  "flotilla-lab-runner",
  "Runs labs: sets up the cluster, tracks the learner's progress, and stores the results.",
  {
    command: { type: "string", default: "ls", help: "ls, start, check, answer, hint, reset, stop, follow, results, verify or test" },
    args: { type: "string", default: "[]", help: "the command's arguments, as a JSON list" },
    language: { type: "string", default: "en", help: "en or es" },
    student: { type: "string", default: "", help: "the learner's name" },
    labs: { type: "string", default: join(moduleDir, "../labs"), help: "the labs directory" },
    "state-dir": { type: "string", default: "", help: "the cluster's state directory" },
    "cluster-name": { type: "string", default: "flotilla", help: "the cluster's name" },
    kubeconfigs: { type: "string", default: "[]", help: "the kubeconfigs that may have the cluster's context, as a JSON list" },
    program: { type: "string", default: "flotilla", help: "the command line as the learner types it" },
    json: { type: "bool", default: false, help: "print JSON" },
    watch: { type: "bool", default: false, help: "with check: keep watching until the lab is done" },
    file: { type: "string", default: "", help: "with results: where to write them" },
    limit: { type: "duration", default: 60_000, help: "with test: how long a step may take after its solution" },
  },
  async (flags, deps) =>
    createLabRunner(
      {
        ...deps,
        print: (text) => void process.stdout.write(text),
        input: process.stdin,
        exit: (code) => process.exit(code),
      },
      {
        command: flags.command,
        args: JSON.parse(flags.args) as string[],
        language: flags.language === "es" ? "es" : "en",
        student: flags.student,
        labs: flags.labs,
        dist: moduleDir,
        home: dirname(flags["state-dir"]),
        stateDir: flags["state-dir"],
        cluster: flags["cluster-name"],
        kubeconfigs: JSON.parse(flags.kubeconfigs) as string[],
        program: flags.program,
        flotilla: [process.execPath, join(moduleDir, "cli.mjs")],
        json: flags.json,
        watch: flags.watch,
        file: flags.file,
        limit_ms: flags.limit,
        terminal: process.stdin.isTTY === true && process.stdout.isTTY === true,
        env: environment,
      },
    ),
);
