import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readdirSync, readlinkSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { linkLog, unlinkLogs } from "./log-links.ts";

test("a log has a relative link in the directory containers, until it or its pod is removed", async (t) => {
  const logs = mkdtempSync(join(tmpdir(), "flotilla-log-links-"));
  t.after(() => rmSync(logs, { recursive: true }));
  const pod = join(logs, "pods/default_web_uid1");
  await linkLog(join(pod, "app/0.log"), "none");
  assert.deepEqual(readdirSync(logs), [], "the directory isn't created");

  const links = join(logs, "containers");
  mkdirSync(links);
  await linkLog(join(pod, "app/0.log"), "a");
  await linkLog(join(pod, "app/1.log"), "b");
  await linkLog(join(logs, "pods/default_web_uid2/app/0.log"), "c");
  assert.equal(
    readlinkSync(join(links, "web_default_app-a.log")),
    "../pods/default_web_uid1/app/0.log",
  );
  await unlinkLogs(pod, join(pod, "app/0.log"));
  assert.deepEqual(readdirSync(links), ["web_default_app-b.log", "web_default_app-c.log"]);
  await unlinkLogs(pod);
  assert.deepEqual(
    readdirSync(links),
    ["web_default_app-c.log"],
    "a new pod with the same name keeps its link",
  );
});
