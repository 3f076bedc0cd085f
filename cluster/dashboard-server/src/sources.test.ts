import assert from "node:assert/strict";
import { appendFileSync, mkdtempSync, renameSync, rmSync, truncateSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { requestEvent } from "./audit.ts";
import { parseCounters, requestCounts } from "./request-counts.ts";
import { Tail } from "./tail.ts";

const LINE = {
  auditID: "a-1",
  stage: "ResponseComplete",
  verb: "create",
  user: { username: "kubernetes-admin", groups: [] },
  userAgent: "kubectl/v1.36.0 (linux/amd64) kubernetes/abc",
  objectRef: {
    resource: "pods",
    subresource: "eviction",
    namespace: "default",
    name: "web-1",
    apiVersion: "v1",
  },
  responseStatus: { metadata: {}, code: 201 },
  requestReceivedTimestamp: "2026-12-20T02:00:00.100000Z",
  stageTimestamp: "2026-12-20T02:00:00.127000Z",
};

test("an audit log line becomes a request event, unless it is a read or comes from a component", () => {
  const event = (more: object) => requestEvent(JSON.stringify({ ...LINE, ...more }), "cp2");
  assert.deepEqual(event({}), {
    type: "request",
    at: Date.parse("2026-12-20T02:00:00.127Z"),
    id: "a-1",
    node: "cp2",
    user: "kubernetes-admin",
    client: "kubectl",
    verb: "create",
    resource: "pods/eviction",
    namespace: "default",
    name: "web-1",
    code: 201,
    durationMs: 27,
  });
  for (const other of [
    { verb: "list" },
    { userAgent: "flotilla" },
    { stage: "RequestReceived" },
    { objectRef: undefined },
  ]) {
    assert.equal(event(other), undefined);
  }
});

test("an API server's counters are summed without closed watches", () => {
  const metrics = `# HELP apiserver_request_total Counter
apiserver_request_total{verb="GET",resource="pods",code="200"} 3
apiserver_request_total{verb="LIST",resource="pods",code="503"} 2
apiserver_request_total{verb="PATCH",resource="pods",code="200"} 4
apiserver_request_total{verb="WATCH",resource="pods",code="200"} 50
apiserver_longrunning_requests{verb="WATCH",resource="pods"} 7
apiserver_longrunning_requests{verb="WATCH",resource="nodes"} 1
`;
  assert.deepEqual(requestCounts(parseCounters(metrics)), {
    reads: 5,
    writes: 4,
    errors: 2,
    watches: 8,
  });
});

test("log lines are read exactly once, also across rotation", () => {
  const dir = mkdtempSync(join(tmpdir(), "flotilla-tail-"));
  const path = join(dir, "audit.log");
  try {
    appendFileSync(path, "old\n");
    const log = new Tail(path, { fromStart: false });
    appendFileSync(path, "é 1\n2");
    assert.deepEqual(log.read(), ["é 1"]);
    appendFileSync(path, "b\nlast\n");
    renameSync(path, `${path}.1`);
    appendFileSync(path, "new\n");
    assert.deepEqual([log.read(), log.read(), log.read()], [["2b", "last"], [], ["new"]]);
    appendFileSync(path, "cut sho");
    assert.deepEqual(log.read(), []);
    truncateSync(path, "new\n".length);
    assert.deepEqual(log.read(), []);
    appendFileSync(path, "next\n");
    assert.deepEqual(log.read(), ["next"]);
    log.close();
  } finally {
    rmSync(dir, { recursive: true });
  }
});
