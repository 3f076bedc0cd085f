import assert from "node:assert/strict";
import { test } from "node:test";
import { GIT_VERSION } from "@flotilla/base";
import { FakeClock } from "@flotilla/testing";
import { type FlagSpecs, flagTexts, parseFlags } from "./flags.ts";
import { ZPages } from "./z-pages.ts";

const SPECS = {
  port: { type: "int", default: 10250, help: "" },
  "sync-period": { type: "duration", default: 60_000, help: "" },
  "cluster-dns": { type: "list", default: [], help: "" },
  "feature-gates": { type: "map", default: {}, help: "" },
  kubeconfig: { type: "string", help: "" },
} satisfies FlagSpecs;

function pages() {
  const clock = new FakeClock();
  const flags = parseFlags(SPECS, [
    "--cluster-dns=10.96.0.10,10.96.0.11",
    "--feature-gates=A=true,B=false",
  ]);
  const made = new ZPages(clock, "kubelet", flagTexts(SPECS, flags));
  clock.advance(3_725_000);
  return (path: string, accept?: string) =>
    made.page(path, accept, ["/healthz", "/healthz/ping", "/apis/apps", "/statusz", "/pods"]);
}

test("/flagz lists the values of all flags", () => {
  const { code, body } = pages()("/flagz")!;
  assert.equal(code, 200);
  assert.match(
    body,
    /^\nkubelet flags\nWarning: This endpoint is not meant to be machine parseable/,
  );
  const lines = [
    "cluster-dns=[10.96.0.10,10.96.0.11]",
    "feature-gates=A=true,B=false",
    "kubeconfig=",
    "port=10250",
    "sync-period=1m0s",
  ];
  assert.deepEqual(body.split("\n\n")[1]!.trimEnd().split("\n"), lines);
});

test("/statusz reports uptime, version and the available endpoints", () => {
  const { body } = pages()("/statusz")!;
  assert.match(body, /^\nkubelet statusz\n/);
  for (const line of [
    "Up: 1 hr 02 min 05 sec",
    `Binary version: ${GIT_VERSION.slice(1)}`,
    "Paths: /healthz /pods /statusz",
  ]) {
    assert.ok(body.includes(`\n${line}\n`), line);
  }
});

test("JSON must be requested with its group, version and kind", () => {
  const get = pages();
  const { type, body } = get("/statusz", "application/json;v=v1beta1;g=config.k8s.io;as=Statusz")!;
  const { kind, metadata, uptimeSeconds } = JSON.parse(body);
  assert.deepEqual(
    [type, kind, metadata.name, uptimeSeconds],
    ["application/json", "Statusz", "kubelet", 3725],
  );
  assert.equal(
    JSON.parse(get("/flagz", "application/json;v=v1beta1;g=config.k8s.io;as=Flagz")!.body).flags
      .port,
    "10250",
  );
  const codes = [
    "application/json",
    "application/json;v=v1beta1;g=config.k8s.io;as=Flagz",
    "application/json, */*",
  ].map((accept) => get("/statusz", accept)!.code);
  assert.deepEqual(codes, [406, 406, 200]);
});
