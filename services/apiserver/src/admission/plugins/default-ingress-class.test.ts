import assert from "node:assert/strict";
import { test } from "node:test";
import { admit, MemoryStore } from "../testing/fixture.ts";
import { defaultIngressClass } from "./default-ingress-class.ts";

const DEFAULT = "ingressclass.kubernetes.io/is-default-class";
const INGRESSES = { resource: "ingresses", group: "networking.k8s.io" };
const createIngressClass = (name: string, creationTimestamp: string, value?: string) => ({
  metadata: { name, creationTimestamp, ...(value ? { annotations: { [DEFAULT]: value } } : {}) },
});

async function classFor(
  store: MemoryStore,
  spec: object,
  annotations = {},
): Promise<string | undefined> {
  const ingress = {
    metadata: { name: "x", annotations },
    spec: spec as { ingressClassName?: string },
  };
  assert.equal(await admit(defaultIngressClass({ store }), INGRESSES, ingress), "");
  return ingress.spec.ingressClassName;
}

test("an Ingress without a class gets the latest one that is marked as default", async () => {
  const store = new MemoryStore();
  assert.equal(await classFor(store, {}), undefined);
  store.seed(
    "ingressclasses",
    createIngressClass("old", "2024-01-01T00:00:00Z", "true"),
    createIngressClass("new", "2025-01-01T00:00:00Z", "true"),
    createIngressClass("newest", "2026-01-01T00:00:00Z"),
    createIngressClass("off", "2026-01-01T00:00:00Z", "false"),
  );
  assert.equal(await classFor(store, {}), "new");
  assert.equal(await classFor(store, { ingressClassName: "own" }), "own");
  assert.equal(await classFor(store, {}, { "kubernetes.io/ingress.class": "nginx" }), undefined);
});
