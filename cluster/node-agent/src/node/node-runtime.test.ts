import assert from "node:assert/strict";
import { test } from "node:test";
import { Code, RpcError } from "@flotilla/rpc";
import { nodeRuntime } from "./node-runtime.ts";
import { podContainers } from "./pod-containers.ts";

test("the error for an unresponsive runtime names the node", async () => {
  const failing = (code: Code) => ({
    call: () => Promise.reject(new RpcError(code, "no response within 5000 ms")),
  });
  const list = (code: Code) => podContainers(nodeRuntime("worker1", failing(code)), "uid", []);
  await assert.rejects(
    list(Code.DEADLINE_EXCEEDED),
    /^UsageError: the container runtime of worker1 is not responding$/,
  );
  await assert.rejects(list(Code.INTERNAL), /no response within 5000 ms$/);
});
