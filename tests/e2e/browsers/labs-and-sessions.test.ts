// Runs all lab solutions and the recorded kubectl sessions in the playground, in Chromium and
// Firefox. This takes minutes, so `npm test` runs them without a browser, and
// `npm test -- --suite browsers` runs this file.
import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { noFirefox } from "@flotilla/testing/firefox.ts";
import type {
  CommandOutput,
  CommandRequest,
} from "../../../learn/playground/src/testing/command-cluster.ts";
import { LabCluster } from "../../../learn/playground/src/testing/lab-cluster.ts";
import { labFiles } from "../../../learn/playground/src/testing/lab-files.ts";
import { openWorkerTab, type WorkerTab } from "../../../learn/playground/src/testing/worker-tab.ts";
import { playSession, SESSIONS } from "./sessions.ts";

const LAB_WORKER = join(import.meta.dirname, "../../../learn/playground/src/testing/lab-worker.ts");
const COMMAND_WORKER = join(
  import.meta.dirname,
  "../../../learn/playground/src/testing/command-worker.ts",
);
const files = labFiles();
const sessions = readdirSync(SESSIONS).sort(
  (a, b) => Number.parseInt(a, 10) - Number.parseInt(b, 10),
);
let labs: string[];
before(async () => {
  labs = (await LabCluster.start(1, files)).labs([]);
});

for (const browser of ["chromium", "firefox"] as const) {
  describe(browser, { skip: browser === "firefox" && noFirefox }, () => {
    describe("labs", () => {
      let tab: WorkerTab;
      before(async () => {
        tab = await openWorkerTab(browser, LAB_WORKER, { "labs.json": JSON.stringify(files) });
      });
      after(() => tab?.close());
      test("each solution completes its lab", async (t) => {
        assert.notEqual(labs.length, 0);
        for (const lab of labs) {
          await t.test(lab, async () => assert.equal(await tab.request(lab), ""));
        }
      });
    });

    describe("recorded sessions", () => {
      let tab: WorkerTab;
      before(async () => {
        tab = await openWorkerTab(browser, COMMAND_WORKER);
      });
      after(() => tab?.close());
      const run = async (input: CommandRequest) =>
        JSON.parse(await tab.request(JSON.stringify(input))) as CommandOutput;
      for (const session of sessions) {
        test(session, async (t) =>
          t.diagnostic(`${await playSession(session, run)} steps print the same`),
        );
      }
    });
  });
}
