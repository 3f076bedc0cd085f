// Follows the tutorials of docs/guides/tutorials.md on a real cluster, with the real kubectl, curl
// and jq.
// Requires: curl
import { spawn } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { after, before, test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { eventually } from "@flotilla/testing";
import { FAST_STARTUP_ENV, kubectl } from "@flotilla/testing/clients.ts";
import {
  followTutorial,
  TUTORIALS,
  type TutorialUser,
} from "../../../learn/playground/src/testing/tutorials.ts";
import { TestCluster } from "../../support/cluster.ts";
import { FLOTILLA } from "../../support/run.ts";
import { buildStandIns } from "./stand-ins.ts";

const PAUSE_MS = 3000;
const COMMAND_TIMEOUT_MS = 600_000;

/** The user's other programs. Their editor makes the replacement that the step names. */
const PROGRAMS = {
  flotilla: `#!/bin/sh\nexec ${process.execPath} ${FLOTILLA} "$@"\n`,
  vi: `#!${process.execPath}
const fs = require("node:fs");
const [source, flags, replacement] = JSON.parse(process.env.EDIT);
fs.writeFileSync(process.argv[2], fs.readFileSync(process.argv[2], "utf8").replace(new RegExp(source, flags), replacement));
`,
  jq: `#!${process.execPath}
const input = require("node:fs").readFileSync(0, "utf8");
import(${JSON.stringify(import.meta.resolve("jq-wasm"))}).then(({ raw }) => raw(input, process.argv[2])).then(({ stdout }) => console.log(stdout));
`,
};

const cluster = new TestCluster("e2e-tutorials");
const bin = join(cluster.home, "bin");

before(async () => {
  mkdirSync(bin);
  for (const [name, text] of Object.entries(PROGRAMS)) {
    writeFileSync(join(bin, name), text, { mode: 0o755 });
  }
  writeFileSync(join(cluster.home, "variables"), "");
  const images = await buildStandIns(cluster.home);
  await cluster.flotilla(
    ["up", "--runtime", "process", "--control-planes", "1", "--workers", "2"],
    { timeoutMs: 900_000 },
  );
  for (const { name, rootfs, command } of images) {
    await cluster.flotilla([
      "image",
      "add",
      name,
      "--path",
      rootfs,
      "--env",
      "PATH=/bin",
      ...command.map((word) => `--cmd=${word}`),
    ]);
  }
});
after(() => cluster.destroy());

const user: TutorialUser = {
  start({ type, onRealCluster = type, input = [], edit }) {
    // Each command gets a new shell, so variables are kept in a file.
    const script = `exec 2>&1; . ./variables; set -a\n${onRealCluster}\ncode=$?; export -p | grep -E ' (POD_NAME|NODE_PORT|IP|USERNAME|TAG)=' > variables; exit $code`;
    const env = {
      ...process.env,
      ...cluster.environment,
      ...FAST_STARTUP_ENV,
      PATH: [bin, dirname(kubectl()), process.env["PATH"]].join(":"),
      KUBE_EDITOR: "vi",
      EDIT: JSON.stringify(edit ? [edit[0].source, edit[0].flags, edit[1]] : []),
      no_proxy: "*",
    };
    const child = spawn("bash", ["-c", script], { cwd: cluster.home, env, detached: true });
    const command = {
      output: "",
      code: undefined as number | undefined,
      // Like Ctrl-C, this signals the whole process group.
      interrupt: () => void (child.pid && process.kill(-child.pid, "SIGINT")),
    };
    child.stdout.setEncoding("utf8").on("data", (text) => (command.output += text));
    child.on("close", (code) => (command.code = code ?? 130));
    child.stdin.end(input.map((line) => `${line}\n`).join(""));
    return command;
  },
  async waitUntil(what, condition) {
    await eventually("the command's output", async () => condition(), COMMAND_TIMEOUT_MS).catch(
      (cause) => {
        throw new Error(what(), { cause });
      },
    );
  },
  pause: () => setTimeout(PAUSE_MS),
};

for (const { name, steps } of TUTORIALS) {
  test(`a user can follow ${name}`, () =>
    followTutorial(
      steps.filter(({ onRealCluster }) => onRealCluster !== ""),
      user,
    ));
}
