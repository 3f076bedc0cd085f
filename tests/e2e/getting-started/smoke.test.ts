// Types the tutorials of docs/guides/tutorials.md into the playground's terminal.
import assert from "node:assert/strict";
import { before, test } from "node:test";
import { StartedPlayground } from "../../../learn/playground/src/testing/started-playground.ts";
import {
  followTutorial,
  TUTORIALS,
  type TutorialUser,
} from "../../../learn/playground/src/testing/tutorials.ts";
import { localJq, Typist } from "../../../learn/playground/src/testing/typist.ts";
import { BUG_LOG } from "../../../learn/playground/src/virtual/bugs.ts";

const TIMEOUT_MS = 120_000;
const STEP_MS = 50;
const PAUSE_MS = 1000;

let user: TutorialUser;
let bugs: () => unknown[];

before(async () => {
  const { playground } = await StartedPlayground.start(1);
  const { simulator } = playground;
  const jq = await localJq();
  const first = new Typist(playground, jq);
  const pass = (timeMs: number) => simulator.run(timeMs, () => {});

  /** Acts for the user while a command runs. */
  let react = () => {};
  bugs = () => simulator.listLines(BUG_LOG);

  user = {
    start({ type, mode, input = [], edit }) {
      const typist = mode === "background" ? new Typist(playground, jq) : first;
      const lines = [...input];
      const command = {
        output: "",
        code: undefined as number | undefined,
        interrupt: () => typist.type("\x03"),
      };

      typist.edit = (text) => (edit ? text.replace(...edit) : text);
      typist.type(`${type}\n`);
      typist.clear();

      let hasExited = false;
      react = () => {
        if (command.code !== undefined) return;
        if (!hasExited) command.output = typist.output;
        if (typist.text.endsWith("# ") && lines.length > 0) typist.type(`${lines.shift()}\n`);
        if (!typist.isAtPrompt) return;
        if (hasExited) {
          command.code = Number.parseInt(typist.text, 10);
          return;
        }

        hasExited = true;
        typist.type("echo $?\n");
        typist.clear();
      };

      return command;
    },
    async waitUntil(what, condition) {
      for (let waitedMs = 0; !condition(); waitedMs += STEP_MS) {
        if (waitedMs > TIMEOUT_MS) assert.fail(what());
        await pass(STEP_MS);
        react();
      }
    },
    pause: () => pass(PAUSE_MS),
  };
});

for (const { name, steps } of TUTORIALS) {
  test(`a user can follow ${name}`, async () => {
    await followTutorial(steps, user);
    assert.deepEqual(bugs(), []);
  });
}
