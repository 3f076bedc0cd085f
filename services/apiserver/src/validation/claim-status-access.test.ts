import assert from "node:assert/strict";
import { test } from "node:test";
import { FieldErrors, type ResourceClaim, type WriteContext } from "@flotilla/api";
import { checkStatusAccess } from "./claim-status-access.ts";

const DRIVER = "gpu.example.com";
const device = { driver: DRIVER, pool: "n1", device: "gpu-0" };
const allocation = {
  devices: { results: [{ request: "gpu", ...device }] },
  nodeSelector: {
    nodeSelectorTerms: [
      { matchFields: [{ key: "metadata.name", operator: "In", values: ["n1"] }] },
    ],
  },
};
const claim = (status: object) =>
  ({ metadata: { name: "c", namespace: "ns" }, spec: {}, status }) as ResourceClaim;

/**
 * Returns the rejections for a user who only has these permissions, each as "verb
 * subresource/name".
 */
function rejections(
  now: object,
  old: object,
  has: string[],
  { verb = "update", node = "n1" } = {},
): string[] {
  const errors = new FieldErrors();
  const extra = { "authentication.kubernetes.io/node-name": [node] };
  const context = {
    namespace: "ns",
    verb,
    user: { username: "system:serviceaccount:dra:driver", extra },
  } as unknown as WriteContext;
  const authorize = ({
    verb,
    subresource,
    name,
  }: {
    verb: string;
    subresource: string;
    name: string;
  }) =>
    has.includes(`${verb} ${subresource}/${name}`)
      ? ({ allowed: true, reason: "" } as const)
      : ({ allowed: false, denied: false, reason: "" } as const);
  checkStatusAccess(authorize, claim(now), claim(old), errors, context);
  return errors.list.map(({ field, message }) => `${field}: ${message}`);
}

test("allocating and reserving devices needs resourceclaims/binding", () => {
  const reserved = { allocation, reservedFor: [{ resource: "pods", name: "p", uid: "1" }] };
  assert.deepEqual(rejections({ allocation }, {}, []), [
    'status.allocation: Forbidden: changing status.allocation or status.reservedFor requires resource="resourceclaims/binding", verb="update" permission: resourceclaims.resource.k8s.io is forbidden: User "system:serviceaccount:dra:driver" cannot update resource "resourceclaims/binding" in API group "resource.k8s.io" at the cluster scope',
  ]);
  assert.deepEqual(rejections({ allocation }, {}, ["update binding/"]), []);
  assert.deepEqual(
    rejections(reserved, { allocation }, ["update binding/"], { verb: "patch" }).length,
    1,
  );
  assert.deepEqual(rejections(reserved, reserved, []), []);
});

test("a driver may only update the status of its own devices, and needs an extra permission for other nodes", () => {
  const reported = { allocation, devices: [{ ...device, data: { a: 1 } }] };
  const local = [`associated-node:update driver/${DRIVER}`];
  assert.deepEqual(rejections(reported, { allocation }, local), []);
  assert.match(
    rejections(reported, { allocation }, local, { node: "n2" })[0]!,
    /verb="\[arbitrary-node:update\]" permission: .*"gpu.example.com" is/,
  );
  assert.deepEqual(
    rejections(reported, { allocation }, [`arbitrary-node:update driver/${DRIVER}`], {
      node: "n2",
    }),
    [],
  );
  const both = { allocation, devices: [device, { ...device, driver: "nic.example.com" }] };
  assert.match(rejections(both, { allocation }, local)[0]!, /"nic.example.com" is forbidden/);
  assert.deepEqual(
    rejections({}, reported, ["update binding/"]),
    [],
    "deallocation removes the device statuses",
  );
});
