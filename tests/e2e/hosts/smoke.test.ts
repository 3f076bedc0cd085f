import assert from "node:assert/strict";
import { test } from "node:test";
import { kubectl } from "@flotilla/testing/clients.ts";
import { FLOTILLA } from "../../support/run.ts";
import { Lan } from "./lan.ts";

test("a host joins a cluster that init has created, and reset leaves nothing on it", {
  skip: process.getuid?.() !== 0 && "needs root",
}, async (t) => {
  const lan = new Lan();
  t.after(() => lan.destroy());
  const control = await lan.addHost("berlin");
  const worker = await lan.addHost("madrid");
  const before = await worker.traces();
  assert.equal(
    await worker.sh(
      "for path in /usr/bin /root /proc/sys/vm/swappiness; do [ ! -w $path ] || echo $path; done",
    ),
    "",
  );

  await control.sh(`${FLOTILLA} init`);
  const join = await control.sh(`${FLOTILLA} token create --print-join-command`);
  await worker.sh(`${FLOTILLA} ${join.slice(join.indexOf("join "))}`);
  const wait = `${kubectl()} --kubeconfig=/etc/kubernetes/admin.conf wait --timeout=5m node/madrid`;
  await control.sh(`${wait} --for=create && ${wait} --for=condition=Ready`);

  // Only `reset` accepts a node of another version of Flotilla.
  for (const host of [control, worker]) {
    await host.sh(`sed -i '/"format"/d' /var/lib/flotilla/node.json`);
  }
  const refusal = /created by another version of Flotilla .*flotilla reset$/m;
  assert.match((await control.flotilla("status")).stderr, refusal);
  assert.match((await worker.flotilla("init")).stderr, refusal);

  await worker.sh(`${FLOTILLA} reset --force`);
  assert.deepEqual(await worker.traces(), before);
});
