import assert from "node:assert/strict";
import { test } from "node:test";
import { assetsIn, startEnvironment, temporaryDirectory } from "./environment.ts";

test("the binaries of `flotilla envtest` start and stop as envtest expects", async (t) => {
  const { etcd, apiServer, kubectl } = await startEnvironment(
    t,
    await assetsIn(temporaryDirectory(t)),
  );
  assert.equal(
    await kubectl("get", "service", "kubernetes", "-o", "jsonpath={.spec.clusterIP}"),
    "10.0.0.1",
  );
  for (const server of [apiServer, etcd]) {
    const { code, output } = await server.stop();
    assert.equal(code, 0, output);
  }
});
