import assert from "node:assert/strict";
import { test } from "node:test";
import type { KubeObject, Service } from "@flotilla/api";
import { seededRandom } from "@flotilla/base";
import { servicesFixture } from "../testing/services.ts";

const SERVICES = "/api/v1/namespaces/ns/services";
const service = (name: string, spec: object = {}) => ({
  metadata: { name },
  spec: { type: "NodePort", ports: [{ port: 80 }], ...spec },
});

function fixture(validate: (service: Service) => Promise<void> | void) {
  const before = [
    {
      name: "test",
      validate: (_: unknown, object: KubeObject | undefined) => validate(object as Service),
    },
  ];
  const ports = { first: 30_000, last: 30_100, reserved: 0 };
  return servicesFixture({
    random: seededRandom(1),
    hard: { services: "9" },
    cidr: "10.96.0.0/24",
    ports,
    before,
  });
}

test("validating admission sees the address, the IP family and the node port that a Service gets", async () => {
  let seen: Service["spec"] | undefined;
  const { request: send } = fixture(({ spec }) => void (seen = spec));
  const { spec } = (await send("POST", SERVICES, service("a"))) as Service;
  assert.ok(spec?.clusterIP && spec.ipFamilies && spec.ports?.[0]?.nodePort);
  assert.deepEqual(seen, spec);
});

test("a Service gets another address if the chosen one is taken during admission", async () => {
  let taken: string | undefined;
  const { request: send, reserved } = fixture(async ({ metadata, spec }) => {
    if (metadata.name === "a") {
      taken = (
        (await send("POST", SERVICES, service("b", { clusterIP: spec?.clusterIP }))) as Service
      ).spec?.clusterIP;
    }
  });
  const { spec } = (await send("POST", SERVICES, service("a"))) as Service;
  assert.notEqual(spec?.clusterIP, taken);
  assert.deepEqual(reserved().addresses, [spec?.clusterIP, taken].sort());
});
