// Requires: linux
import assert from "node:assert/strict";
import { test } from "node:test";
import { hostScripts } from "../host/script.ts";
import { Terminal } from "./terminal.ts";

/** Stands in for `flotilla --name CLUSTER ssh NODE COMMAND...`. */
const FAKE_CLI = 'export node=$4; shift 4; [ $node != down ] && cd / && exec "$@"';

function openTerminal(): (command: string) => Promise<string> {
  const terminal = new Terminal(
    hostScripts({
      env: { PATH: process.env["PATH"]!, node: "laptop" },
      flotilla: ["sh", "-c", FAKE_CLI, "flotilla"],
      cluster: "test",
      cwd: "/",
    }),
  );
  return async (command) => {
    const { code, output } = await terminal.run(command);
    return code === 0 ? output.trim() : `exit code ${code}`;
  };
}

test("a terminal remembers its variables and its directory", async () => {
  const type = openTerminal();
  await type(`words=$(echo "it's  here")`);
  await type("cd /usr");
  assert.equal(await type('echo "$words" in $PWD'), "it's  here in /usr");
  assert.equal(await type("words=$(false)"), "exit code 1");
});

test("commands run on a node until exit, in a shell with variables of its own", async () => {
  const type = openTerminal();
  assert.equal(await type("flotilla ssh down"), "exit code 1");
  await type("flotilla ssh cp1");
  await type("export COLOR=red");
  assert.equal(await type("echo $node $(printenv COLOR)"), "cp1 red");
  await type("exit");
  assert.equal(await type("echo $node $(printenv COLOR)"), "laptop");
});
