import assert from "node:assert/strict";
import { test } from "node:test";
import { setUp } from "../testing/harness.ts";

const gce = (pdName: string, readOnly = false) => ({ gcePersistentDisk: { pdName, readOnly } });
const ebs = (volumeID: string, readOnly = false) => ({
  awsElasticBlockStore: { volumeID, readOnly },
});
const iscsi = (name: string, readOnly = false) => ({
  iscsi: { iqn: `iqn.2026-01.com.example:${name}`, targetPortal: "portal", lun: 0, readOnly },
});
const rbd = (monitors: string[], more = {}) => ({
  rbd: { monitors, pool: "rbd", image: "a", ...more },
});
const using = (source: object) => ({ volumes: [{ name: "v", ...source }] });

test("two pods of a node only share a disk if both just read it, and never an EBS volume", async (t) => {
  const cases: [first: object, second: object, together: boolean][] = [
    [gce("a"), gce("a", true), false],
    [gce("a", true), gce("a"), false],
    [gce("a", true), gce("a", true), true],
    [gce("a"), gce("b"), true],
    [gce("a"), ebs("a"), true],
    [ebs("a", true), ebs("a", true), false],
    [ebs("a"), ebs("b"), true],
    [iscsi("a"), iscsi("a"), false],
    [iscsi("a", true), iscsi("a", true), true],
    [rbd(["m1", "m2"]), rbd(["m2", "m3"]), false],
    [rbd(["m1"]), rbd(["m2"]), true],
    [rbd(["m1"]), rbd(["m1"], { pool: "other" }), true],
    [rbd(["m1"]), rbd(["m1"], { image: "b" }), true],
    [rbd(["m1"], { readOnly: true }), rbd(["m1"], { readOnly: true }), true],
  ];

  for (const [first, second, together] of cases) {
    const s = setUp(t);
    s.node("w1");
    await s.pod("first", { nodeName: "w1", ...using(first) });
    await s.pod("second", using(second));
    await s.start();
    assert.equal(s.where()["second"], together ? "w1" : "", JSON.stringify([first, second]));
  }
});

test("a pod whose disk is in use gets an event, and goes to a new node", async (t) => {
  const s = setUp(t);
  s.node("w1");
  await s.pod("first", { nodeName: "w1", ...using(iscsi("a")) });
  await s.pod("second", using(iscsi("a")));
  await s.start();
  assert.match(
    s.events()[0]!,
    /available: 1 node\(s\) had no available disk\. .* 1 No preemption victims found/,
  );
  s.node("w2");
  await s.pass(2_000);
  assert.equal(s.where()["second"], "w2");
});
