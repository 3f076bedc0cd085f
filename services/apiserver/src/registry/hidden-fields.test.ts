import assert from "node:assert/strict";
import { test } from "node:test";
import type { KubeObject, Service } from "@flotilla/api";
import { apiFixture } from "./testing/api.ts";

const SERVICES = "/api/v1/namespaces/ns/services";
const getTrafficPolicy = (object: KubeObject) => (object as Service).spec?.internalTrafficPolicy;

test("an ExternalName Service only exposes its internalTrafficPolicy through the status subresource", async () => {
  const { request: send, watch } = apiFixture();
  const { seen, stop } = await watch(`${SERVICES}?watch=1`, getTrafficPolicy);
  const spec = {
    type: "ExternalName",
    externalName: "example.com",
    internalTrafficPolicy: "Local",
  };
  const created = await send("POST", SERVICES, {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name: "a" },
    spec,
  });
  const shown = [
    created,
    await send("GET", `${SERVICES}/a`),
    ...(await send("GET", SERVICES)),
    await send("GET", `${SERVICES}/a/status`),
  ];
  assert.deepEqual(shown.map(getTrafficPolicy), [undefined, undefined, undefined, "Local"]);
  assert.deepEqual(seen, ["ADDED undefined"]);
  stop();
});
