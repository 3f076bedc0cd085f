import assert from "node:assert/strict";
import { test } from "node:test";
import { grpcCodeOfHttp, httpCodeOfGrpc } from "./http-codes.ts";
import { apiErrorToGrpc, grpcToApiStatus } from "./kubernetes-status.ts";
import { Code } from "./rpc-error.ts";

test("a Status is unchanged after it was sent as trailing metadata", () => {
  const sent = {
    kind: "Status",
    code: 409,
    reason: "Conflict",
    message: "näme is taken",
    details: { name: "a" },
  };
  const error = apiErrorToGrpc(sent);
  assert.equal(error.code, Code.ABORTED);
  assert.deepEqual(grpcToApiStatus(error), sent);
});

test("a Status that is too large for a header block loses its details, but keeps its code", () => {
  const received = grpcToApiStatus(
    apiErrorToGrpc({ code: 422, message: "m".repeat(9000), details: { causes: [] } }),
  );
  assert.equal(received?.code, 422);
  assert.equal(received?.details, undefined);
});

test("a transport error has no Status", () =>
  assert.equal(grpcToApiStatus(new Error("connect")), undefined));

test("HTTP codes are unchanged after a conversion to gRPC codes and back", () => {
  for (const code of [400, 401, 403, 404, 405, 409, 410, 429, 500, 503, 504]) {
    assert.equal(httpCodeOfGrpc(grpcCodeOfHttp(code)), code);
  }
});
