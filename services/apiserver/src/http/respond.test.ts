import assert from "node:assert/strict";
import type { IncomingMessage, ServerResponse } from "node:http";
import { test } from "node:test";
import { silentLogger } from "@flotilla/base";
import { Code, RpcError } from "@flotilla/rpc";
import { send, toStatus, warningHeaders } from "./respond.ts";

/** Returns the body that a client gets for a small JSON document. */
async function responseBody(
  url: string,
  userAgent: string,
  contentType = "application/json",
): Promise<string> {
  let sent = "";
  const response = { writeHead: () => {}, end: (bytes: Buffer) => (sent = String(bytes)) };
  const request = { url, headers: { "user-agent": userAgent } };
  await send(
    request as IncomingMessage,
    response as unknown as ServerResponse,
    200,
    contentType,
    '{"a":1}\n',
  );
  return sent;
}

test("JSON is pretty-printed for interactive clients and on request", async () => {
  const plain = '{"a":1}\n';
  const indented = '{\n  "a": 1\n}';
  assert.equal(await responseBody("/api", "kubectl/v1.36.0"), plain);
  assert.equal(await responseBody("/api", "curl/8.5.0"), indented);
  assert.equal(await responseBody("/api?limit=1&pretty=true", "kubectl/v1.36.0"), indented);
  assert.equal(await responseBody("/api?pretty=false", "curl/8.5.0"), plain);
  assert.equal(await responseBody("/openapi/v2", "curl/8.5.0"), plain);
  assert.equal(await responseBody("/metrics", "curl/8.5.0", "text/plain"), plain);
});

test("warnings over the total size limit are truncated, and the last ones are dropped", () => {
  const warnings = Array.from({ length: 100 }, (_, index) => String(index).padEnd(300, "x"));
  assert.deepEqual(
    warningHeaders(warnings)["Warning"],
    warnings.slice(0, 16).map((text) => `299 - "${text.slice(0, 256)}"`),
  );
});

test("etcd's errors reach clients unchanged, and without a reason", () => {
  const text = "etcdserver: mvcc: database space exceeded";
  const { code, reason, message } = toStatus(
    new RpcError(Code.RESOURCE_EXHAUSTED, text),
    silentLogger,
  );
  assert.deepEqual([code, reason, message], [500, undefined, text]);
});
