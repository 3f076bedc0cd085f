import assert from "node:assert/strict";
import { test } from "node:test";
import { apiError } from "@flotilla/api";
import type { SpanOptions, Tracer } from "@flotilla/base";
import type { Call, User } from "./call.ts";
import { parseRequestInfo } from "./request-info.ts";
import { traceRequest } from "./tracing.ts";

const CALLER = "00-4bf92f3577b34da6a3ce929d0e0e4737-00f067aa0ba902b7-01";

/** Returns the span of a request that fails with this error. */
async function recordSpan(user: User, path: string, error = apiError("NotFound", "not found")) {
  const span: SpanOptions & { name?: string; error?: string } = {};
  const tracer: Pick<Tracer, "start" | "activate"> = {
    start(name, options) {
      Object.assign(span, { name }, options);
      return { setAttributes() {}, end: (error) => void Object.assign(span, { error }) };
    },
    activate: (_, work) => work(),
  };
  const call = {
    user,
    traceparent: CALLER,
    info: parseRequestInfo("GET", path, new URLSearchParams()),
  } as Call;
  await assert.rejects(
    traceRequest(tracer as Tracer, call, () => Promise.reject(error)),
    error,
  );
  return span;
}

test("only privileged users and components may choose the trace, and the spans of others link to theirs", async () => {
  const recordContext = async (name: string, group: string) => {
    const { parent, link } = await recordSpan(
      { name, groups: ["system:authenticated", group] },
      "/version",
    );
    return { parent, link };
  };
  for (const group of [
    "system:masters",
    "system:monitoring",
    "system:nodes",
    "system:serviceaccounts:kube-system",
  ]) {
    assert.deepEqual(await recordContext("a", group), { parent: CALLER, link: undefined });
  }
  assert.deepEqual(await recordContext("a", "system:serviceaccounts:default"), {
    parent: undefined,
    link: CALLER,
  });
});

test("a span is named after its route, and only fails with the server", async () => {
  const user = { name: "a", groups: [] };
  const { name, error } = await recordSpan(
    user,
    "/apis/apps/v1/namespaces/shop/deployments/web/scale",
  );
  assert.deepEqual(
    [name, error],
    ["GET /apis/apps/v1/namespaces/{:namespace}/deployments/{:name}/scale", undefined],
  );
  assert.equal(
    (await recordSpan(user, "/api/v1/pods", apiError("InternalError", "no leader"))).error,
    "no leader",
  );
});
