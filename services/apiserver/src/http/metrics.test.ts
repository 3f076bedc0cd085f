import assert from "node:assert/strict";
import { test } from "node:test";
import type { ResourceDefinition } from "@flotilla/api";
import { FakeClock } from "@flotilla/testing";
import type { RequestStats } from "../request/call.ts";
import { parseRequestInfo } from "../request/request-info.ts";
import { RequestMetrics, servedBy } from "./metrics.ts";

test("unknown subresources don't increase label cardinality", async () => {
  const pods = { subresources: [{ name: "log" }] } as unknown as Pick<
    ResourceDefinition,
    "subresources"
  >;
  const metrics = new RequestMetrics(
    new FakeClock(),
    servedBy({ find: (_, __, resource) => (resource === "pods" ? pods : undefined) }),
  );
  const send = (path: string) =>
    metrics.begin(
      parseRequestInfo("GET", `/api/v1/namespaces/a/pods/x/${path}`, new URLSearchParams()),
    )(404);
  send("log");
  for (let i = 0; i < 100; i++) send(`made-up-${i}`);
  const text = await metrics.registry.metrics();
  assert.equal(text.match(/^apiserver_request_total\{/gm)?.length, 2);
  assert.match(text, /subresource="log"/);
});

test("requests are counted with upstream's metric names and labels", async () => {
  const clock = new FakeClock();
  const metrics = new RequestMetrics(clock, ({ resource }) => resource === "pods");

  const send = (method: string, path: string, code: number, tookMs = 10) => {
    const [pathname, query] = path.split("?") as [string, string?];
    const done = metrics.begin(parseRequestInfo(method, pathname, new URLSearchParams(query)));
    clock.advance(tookMs);
    done(code);
  };

  send("GET", "/api/v1/namespaces/a/pods/x", 200);
  send("GET", "/api/v1/namespaces/b/pods/y", 200, 300);
  send("POST", "/api/v1/namespaces/a/pods", 201);
  for (let i = 0; i < 100; i++) send("GET", `/api/v1/made-up-${i}`, 404);
  send("GET", "/version", 200);

  const open = metrics.begin(
    parseRequestInfo("GET", "/api/v1/pods", new URLSearchParams("watch=1")),
  );
  const text = await metrics.registry.metrics();
  open(200);

  const line = (start: string) => text.split("\n").filter((one) => one.startsWith(start));
  const pods = 'dry_run="",group="",version="v1",resource="pods",subresource=""';
  assert.deepEqual(line("apiserver_request_total{"), [
    `apiserver_request_total{verb="GET",${pods},scope="resource",component="apiserver",code="200"} 2`,
    `apiserver_request_total{verb="POST",${pods},scope="namespace",component="apiserver",code="201"} 1`,
    'apiserver_request_total{verb="LIST",dry_run="",group="",version="",resource="",subresource="",scope="",component="apiserver",code="404"} 100',
    'apiserver_request_total{verb="GET",dry_run="",group="",version="",resource="",subresource="",scope="",component="apiserver",code="200"} 1',
  ]);

  const bucket = (le: string) =>
    line(
      `apiserver_request_duration_seconds_bucket{verb="GET",${pods},scope="resource",component="apiserver",le="${le}"}`,
    )[0]
      ?.split(" ")
      .at(-1);
  assert.deepEqual(
    [bucket("0.005"), bucket("0.025"), bucket("0.4"), bucket("+Inf")],
    ["0", "1", "2", "2"],
  );
  assert.match(line("apiserver_longrunning_requests{").join(), /verb="WATCH".* 1$/);
  assert.deepEqual(line("apiserver_current_inflight_requests{"), [
    'apiserver_current_inflight_requests{request_kind="mutating"} 0',
    'apiserver_current_inflight_requests{request_kind="readOnly"} 0',
  ]);
});

test("requests that arrive before their CRD is loaded are counted for their resource", async () => {
  let isLoaded = false;
  const metrics = new RequestMetrics(new FakeClock(), () => isLoaded);
  const begin = (query: string) =>
    metrics.begin(
      parseRequestInfo("GET", "/apis/lab.example/v1/sheep", new URLSearchParams(query)),
    );
  const listValues = async (name: string) => {
    const lines = (await metrics.registry.metrics())
      .split("\n")
      .filter((line) => line.startsWith(`${name}{`) && !line.endsWith(" 0"));
    return lines
      .map((line) => line.replace(/.*verb="(\w+)".*,resource="(\w*)".* /, "$1 $2 "))
      .sort();
  };
  const [list, watch] = [begin(""), begin("watch=1")];
  isLoaded = true;
  list(200);
  assert.deepEqual(await listValues("apiserver_longrunning_requests"), ["WATCH sheep 1"]);
  watch(200);
  assert.deepEqual(await listValues("apiserver_longrunning_requests"), []);
  assert.deepEqual(await listValues("apiserver_request_total"), ["LIST sheep 1", "WATCH sheep 1"]);
});

test("the SLI excludes waits, dry runs and throttled requests, and certificates are observed with each request", async () => {
  const clock = new FakeClock();
  const metrics = new RequestMetrics(clock, () => true);
  const certificate = {
    commonName: "jane",
    organizations: [],
    fingerprint: "",
    notAfterMs: 5_000_000,
  };

  const send = (search: string, code: number, stats: RequestStats) => {
    const query = new URLSearchParams(search);
    const done = metrics.begin(parseRequestInfo("POST", "/api/v1/nodes", query), {
      query,
      stats,
      nowMs: 0,
      credentials: { certificate },
    });
    clock.advance(3000);
    done(code);
  };

  send("", 201, { waitedMs: 2500, isThrottled: false });
  send("dryRun=All", 201, { waitedMs: 0, isThrottled: false });
  send("", 429, { waitedMs: 3000, isThrottled: true });

  const lines = (await metrics.registry.metrics()).split("\n");
  const labels =
    'verb="POST",group="",version="v1",resource="nodes",subresource="",scope="cluster",component="apiserver"';
  for (const line of [
    `apiserver_request_sli_duration_seconds_sum{${labels}} 0.5`,
    `apiserver_request_sli_duration_seconds_count{${labels}} 1`,
    `apiserver_request_terminations_total{${labels},code="429"} 1`,
    'apiserver_client_certificate_expiration_seconds_bucket{le="3600"} 0',
    'apiserver_client_certificate_expiration_seconds_bucket{le="7200"} 3',
  ]) {
    assert.ok(lines.includes(line), line);
  }
});
