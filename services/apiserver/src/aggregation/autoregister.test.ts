import assert from "node:assert/strict";
import { test } from "node:test";
import { serverFixture } from "../registry/testing/fixture.ts";
import { cachedObject, cachedObjects } from "../storage/cached.ts";
import { startLocalServices } from "./autoregister.ts";

const crd = (...served: string[]) => ({
  metadata: { name: "foos.example.com" },
  spec: {
    group: "example.com",
    versions: ["v1", "v2"].map((name) => ({ name, served: served.includes(name) })),
  },
  status: { conditions: [{ type: "Established", status: "True" }] },
});

test("each locally served version gets an APIService, and user-created ones are not modified", async () => {
  const { store, ctx, run, stop } = serverFixture();
  const theirs = {
    metadata: { name: "v1.theirs.example.com" },
    spec: { service: { name: "s", namespace: "n" } },
  };
  store.seed("apiservices", theirs);
  store.failWrites(3);

  startLocalServices(ctx, stop.signal);
  const names = (group: string) =>
    cachedObjects(store, "apiservices")
      .map(({ metadata }) => metadata.name!)
      .filter((name) => name.endsWith(group));
  await run(5_000);
  assert.deepEqual(
    [names("apps"), names("theirs.example.com")],
    [["v1.apps"], ["v1.theirs.example.com"]],
  );
  assert.equal(
    cachedObject(store, "apiservices", "", "v1beta1.metrics.k8s.io"),
    undefined,
    "left to an addon",
  );

  store.seed("customresourcedefinitions", crd("v1", "v2"));
  await run(1_000);
  assert.deepEqual(names(".example.com"), [
    "v1.example.com",
    "v1.theirs.example.com",
    "v2.example.com",
  ]);

  store.seed("customresourcedefinitions", crd("v2"));
  // A deleted APIService is only recreated if it belongs to a custom resource.
  for (const name of ["v2.example.com", "v1.apps"]) store.unseed("apiservices", name);
  await run(1_000);
  assert.deepEqual(
    [names(".example.com"), names("apps")],
    [["v1.theirs.example.com", "v2.example.com"], []],
  );
  stop.abort();
});
