import assert from "node:assert/strict";
import { test } from "node:test";
import {
  applyDefaults,
  beforeCreate,
  builtinDefinitions,
  type KubeObject,
  type Namespace,
} from "@flotilla/api";
import { alwaysAllow } from "../authz/authorizer.ts";
import { withDeviceChecks } from "./device-checks.ts";

const createNamespace = (name: string): Namespace => ({
  metadata: {
    name,
    labels: name === "admins" ? { "resource.kubernetes.io/admin-access": "true" } : {},
  },
});
const definition = builtinDefinitions((each) =>
  withDeviceChecks(each, { findNamespace: createNamespace, authorize: alwaysAllow.authorize }),
).find("resource.k8s.io", "v1", "resourceclaims")!;

function rejection(where: string, exactly: object, requests = 1): string {
  const object: KubeObject = {
    apiVersion: "resource.k8s.io/v1",
    kind: "ResourceClaim",
    metadata: { name: "c", namespace: where },
    spec: {
      devices: {
        requests: Array.from({ length: requests }, (_, index) => ({
          name: `gpu-${index}`,
          exactly: { deviceClassName: "gpu", ...exactly },
        })),
      },
    },
  };

  applyDefaults(definition, object);
  try {
    beforeCreate(definition, object, {
      nowMs: 0,
      newUid: () => "u",
      randomSuffix: () => "x",
      namespace: where,
    });
    return "";
  } catch (error) {
    return (error as Error).message.replace(/^.*is invalid: /, "");
  }
}
const select = (expression: string) => ({ selectors: [{ cel: { expression } }] });

test("selectors must be CEL expressions on a device that return a bool", () => {
  assert.equal(
    rejection(
      "ns",
      select('device.driver == "a" && device.attributes["gpu.example.com"].model == "x"'),
    ),
    "",
  );
  assert.equal(
    rejection(
      "ns",
      select('device.capacity["gpu.example.com"].memory.isGreaterThan(quantity("10Gi"))'),
    ),
    "",
  );
  assert.match(
    rejection("ns", select("device.driver")),
    /selectors\[0\].cel.expression: Invalid value: "device.driver": must evaluate to bool or the unknown type, not string$/,
  );
  assert.match(rejection("ns", select("device.color == 1")), /compilation failed/);
});

test("the estimated cost of a selector is limited, and the sizes of attributes are known for it", () => {
  assert.equal(
    rejection(
      "ns",
      select('device.attributes["gpu.example.com"].model.lowerAscii().matches("^a1")'),
    ),
    "",
  );
  const loops = (names: string[]) =>
    names.reduce((inner, name) => `device.attributes.all(${name}, ${inner})`, "true");
  assert.equal(rejection("ns", select(loops(["a", "b", "c"]))), "");
  assert.match(
    rejection("ns", select(loops(["a", "b", "c", "d"]))),
    /cel.expression: Forbidden: too complex, exceeds cost limit$/,
  );
});

test("after a hundred errors, the other selectors of a claim aren't compiled", () => {
  const selectors = Array.from({ length: 32 }, () => ({ cel: { expression: "device.driver" } }));
  const errorsWith = (requests: number) =>
    rejection("ns", { selectors }, requests).match(/must evaluate to bool/g)?.length;
  assert.equal(errorsWith(3), 96);
  assert.equal(errorsWith(32), 100);
});

test("only labeled namespaces get admin access to devices", () => {
  assert.equal(rejection("admins", { adminAccess: true }), "");
  assert.match(
    rejection("ns", { adminAccess: true }),
    /requests\[0\].adminAccess: Forbidden: admin access to devices requires/,
  );
});

test("the cost of a selector with cel.bind can be estimated", () => {
  assert.equal(
    rejection(
      "ns",
      select("cel.bind(gpu, device.attributes['gpu.example.com'], gpu.model == 'a100')"),
    ),
    "",
  );
});
