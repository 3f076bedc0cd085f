import assert from "node:assert/strict";
import { test } from "node:test";
import { Secrets } from "@flotilla/api";
import { FakeApiClient } from "@flotilla/client/fake/fake-client.ts";
import { FakeClock } from "@flotilla/testing/sim/clock.ts";
import { tlsFiles } from "./tls-files.ts";

const NAMES = {
  namespace: "default",
  name: "web",
  certName: "tls.crt",
  keyName: "tls.key",
  caName: "",
};

test("a certificate is read from the named keys of a Secret", async () => {
  const api = new FakeApiClient(new FakeClock());
  await assert.rejects(tlsFiles(api, NAMES), /there is no secret default\/web/);
  const data = { "tls.crt": btoa("certificate"), "tls.key": btoa("key") };
  await api.create(Secrets, { metadata: { name: "web", namespace: "default" }, data });
  assert.deepEqual(await tlsFiles(api, NAMES), { cert: "certificate", key: "key", ca: "" });
  await assert.rejects(tlsFiles(api, { ...NAMES, caName: "ca.crt" }), /has no "ca\.crt"/);
});
