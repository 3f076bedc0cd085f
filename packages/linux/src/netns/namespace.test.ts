import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readlinkSync } from "node:fs";
import { type TestContext, test } from "node:test";
import { inNetwork } from "./namespace.ts";
import { openTap } from "./tap.ts";

const skip = process.getuid?.() !== 0 && "needs root";

/** Returns the file of a new network namespace. */
async function newNetwork(t: TestContext): Promise<string> {
  const holder = spawn("unshare", ["--net", "sh", "-c", "echo ready; exec sleep 600"], {
    stdio: ["ignore", "pipe", "ignore"],
  });
  t.after(() => holder.kill("SIGKILL"));
  await once(holder.stdout, "data");
  return `/proc/${holder.pid}/ns/net`;
}

const current = () => readlinkSync("/proc/thread-self/ns/net");

test("the thread enters another network namespace and returns, even after an error", {
  skip,
}, async (t) => {
  const network = await newNetwork(t);
  const own = current();
  assert.equal(inNetwork(network, current), readlinkSync(network));
  assert.equal(current(), own);
  assert.throws(() => inNetwork(network, () => assert.fail("from the code")), /from the code/);
  assert.equal(current(), own);
  assert.throws(() => inNetwork("/proc/self/ns/uts", current), {
    code: "EINVAL",
    syscall: "setns",
  });
});

test("a TAP interface is up, and its name can't be taken twice", {
  skip: skip || !existsSync("/dev/net/tun"),
}, async (t) => {
  const network = await newNetwork(t);
  const ignore = () => () => {};
  const tap = openTap("tap0", network, ignore);
  t.after(() => tap.close());
  const link = inNetwork(network, () =>
    execFileSync("ip", ["link", "show", "tap0"], { encoding: "utf8" }),
  );
  assert.match(link, /[<,]UP[,>]/);
  assert.throws(
    () => openTap("tap0", network, ignore),
    /could not create the TAP interface tap0: EBUSY/,
  );
});
