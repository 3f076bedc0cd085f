// Tests the two scripts through which users who only have Docker run `./flotilla`.
import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { text } from "node:stream/consumers";
import { after, describe, test } from "node:test";

const ROOT = join(import.meta.dirname, "../..");
const home = realpathSync(mkdtempSync(join(tmpdir(), "flotilla-in-compose-")));
const clone = join(home, "my clone");
after(() => rmSync(home, { recursive: true }));

/** Prints each argument of `docker exec` and `docker cp` that the scripts pass on. */
const DOCKER = `#!/bin/sh
case $* in
  "compose ps "*) [ -e docker-compose.yml ] && echo c1 ;;
  "compose exec "*) echo http://localhost:7069/ ;;
  "compose "*) echo "$*" ;;
  *FLOTILLA_HOST_WORKSPACE*) echo ./workspace ;;
  *" rm "*) echo removed >&2 ;;
  cp*) echo "copied to $3" >&2 ;;
  *PPid*) echo interrupted >&2 ;;
  *" flotilla hang") echo started; read -r line ;;
  *) until [ "\${1%%=*}" = --workdir ]; do shift; done; printf '[%s]' "$@"; exit 3 ;;
esac`;

const FILES = {
  "bin/docker": DOCKER,
  "app/web.yaml": "",
  "my clone/docker-compose.yml": "",
  "my clone/chaos/README.md": "",
  "my clone/examples/check/web.yaml": "",
  "my clone/workspace/my app/web.yaml": "",
};
for (const [path, content] of Object.entries(FILES)) {
  mkdirSync(dirname(join(home, path)), { recursive: true });
  writeFileSync(join(home, path), content, { mode: 0o755 });
}
for (const path of ["flotilla", "flotilla.ps1", "deploy/in-compose.sh"]) {
  cpSync(join(ROOT, path), join(clone, path));
}

const env = { ...process.env, PATH: `${join(home, "bin")}:${process.env["PATH"]}`, HOME: home };

const hasPowerShell = spawnSync("sh", ["-c", "command -v pwsh"]).status === 0;
const SHELLS = [
  { name: "sh", command: [join(clone, "flotilla")], skip: false },
  {
    name: "PowerShell",
    command: ["pwsh", "-NoProfile", "-File", join(clone, "flotilla.ps1")],
    skip: !hasPowerShell && "needs pwsh",
  },
];

for (const { name, command, skip } of SHELLS) {
  function flotilla(args: string[], { cwd = clone } = {}) {
    const [program = "", ...flags] = command;
    return spawnSync(program, [...flags, ...args], { cwd, env, encoding: "utf8" });
  }

  describe(`./flotilla without a build, in ${name}`, { skip }, () => {
    test("it passes on words, and paths that the container has, and returns the exit code", () => {
      const { status, stdout } = flotilla(["chaos", "new", "a.yaml", "--path", "/", "pod/x y"]);
      assert.equal(
        stdout,
        "[--workdir=/workspace][c1][flotilla][chaos][new][a.yaml][--path][/][pod/x y]",
      );
      assert.equal(status, 3);
    });

    test("it translates paths in the workspace, also those of new files", () => {
      const args = ["check", "workspace/my app", `--report=${clone}/workspace/a/new`];
      assert.match(
        flotilla(args).stdout,
        /\[\/workspace\/my app\]\[--report=\/workspace\/a\/new\]$/,
      );
    });

    test("in the workspace, the container has the same working directory", () => {
      const { stdout } = flotilla(["check", "."], { cwd: join(clone, "workspace/my app") });
      assert.equal(stdout, "[--workdir=/workspace/my app][c1][flotilla][check][.]");
    });

    test("it copies the examples, which the user may have edited", () => {
      const { stdout, stderr } = flotilla(["check", "./examples/check"]);
      assert.match(stdout, /\[\/opt\/flotilla\/examples\/check\]$/);
      assert.equal(stderr, "removed\ncopied to c1:/opt/flotilla\n");
    });

    test("it refuses other files of the user, unless the command is for a node", () => {
      for (const path of ["../app", join(home, "app/web.yaml"), "../app/new.yaml"]) {
        const { status, stdout, stderr } = flotilla(["check", path]);
        assert.deepEqual([status, stdout], [2, ""]);
        assert.match(stderr, /can't see .*app.*Use a path in .*my clone\/workspace$/m);
      }
      assert.match(flotilla(["ssh", "cp1", "ls", ".."]).stdout, /\[ls\]\[\.\.\]$/);
    });

    test("`check` doesn't mistake a directory for one of the same name in the workspace", () => {
      assert.match(flotilla(["check", "app"], { cwd: home }).stderr, /can't see app\./);
      assert.match(flotilla(["logs", "app"], { cwd: home }).stdout, /\[logs\]\[app\]$/);
      assert.match(flotilla(["check", "workspace"]).stdout, /\[check\]\[\/workspace\]$/);
    });

    test("up starts the Compose cluster, and prints the dashboard's address", () => {
      assert.match(flotilla(["up"]).stdout, /^compose up --wait\n.*at http:\/\/localhost:7069\//);
    });

    test("up passes options on to the running cluster, or names their variable", () => {
      assert.equal(
        flotilla(["up", "--failover", "fast"]).stdout,
        "[--workdir=/workspace][c1][flotilla][up][--failover][fast]",
      );
      assert.match(flotilla(["up", "--control-planes=1"]).stderr, /FLOTILLA_CONTROL_PLANES in/);
    });

    test("it runs the container's kubectl, and leaves a pod's command as it is", () => {
      assert.equal(
        flotilla(["kubectl", "apply", "-f", "examples/check/web.yaml"]).stdout,
        "[--workdir=/workspace][c1][kubectl][apply][-f][/opt/flotilla/examples/check/web.yaml]",
      );
      assert.match(
        flotilla(["kubectl", "exec", "web", "--", "ls", ".."]).stdout,
        /\[ls\]\[\.\.\]$/,
      );
    });
  });
}

test("without a terminal, a signal interrupts the command in the container, and is no success", async () => {
  const script = spawn(join(clone, "flotilla"), ["hang"], { cwd: clone, env });
  const stderr = text(script.stderr);
  await once(script.stdout, "data");
  script.kill("SIGINT");

  const [code] = await once(script, "exit");
  script.stdin.destroy();
  assert.deepEqual([code, await stderr], [130, "interrupted\n"]);
});
