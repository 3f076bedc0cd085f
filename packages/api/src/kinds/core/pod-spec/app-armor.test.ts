import assert from "node:assert/strict";
import { test } from "node:test";
import { beforeCreate } from "../../../lifecycle.ts";
import { context, getDefinition, make, rejects, type Tree, update } from "../../testing/causes.ts";

const KEY = "container.apparmor.security.beta.kubernetes.io/c";
const pod = (value: string, containerContext?: Tree, ofPod?: Tree, key = KEY): Tree => ({
  metadata: { annotations: { [key]: value } },
  spec: {
    securityContext: { appArmorProfile: ofPod },
    containers: [{ name: "c", image: "i", securityContext: { appArmorProfile: containerContext } }],
  },
});
const PROFILE = "spec.containers[0].securityContext.appArmorProfile";

rejects("Pod", [
  [
    pod("runtime/default", { type: "Unconfined" }),
    [`${PROFILE}.type: Forbidden: apparmor type in annotation and field must match`],
  ],
  [
    pod("localhost/a", { type: "Localhost", localhostProfile: "b" }),
    [`${PROFILE}.localhostProfile: Forbidden: apparmor profile in annotation and field must match`],
  ],
  [
    pod("mine"),
    [`metadata.annotations[${KEY}]: Invalid value: "mine": invalid AppArmor profile name: "mine"`],
  ],
  [
    pod("unconfined", undefined, undefined, `${KEY}2`),
    [`metadata.annotations[${KEY}2]: Invalid value: "c2": container not found`],
  ],
]);

test("an AppArmor annotation is copied to the container's field, with a deprecation warning", () => {
  const created = (body: Tree): unknown => {
    const object = make("Pod", body) as {
      spec?: { containers: { securityContext?: { appArmorProfile?: unknown } }[] };
    };
    const warnings = beforeCreate(getDefinition("Pod"), object as never, context);
    return [object.spec!.containers[0]!.securityContext?.appArmorProfile, warnings.length];
  };
  const profile = { type: "Localhost", localhostProfile: "a" };
  assert.deepEqual(created(pod("localhost/a")), [profile, 1]);
  assert.deepEqual(created(pod("localhost/a", profile)), [profile, 0]);
  assert.deepEqual(
    created(pod("localhost/a", undefined, profile)),
    [undefined, 0],
    "the pod's own profile says the same",
  );
  assert.deepEqual(created(pod("unconfined", undefined, profile)), [{ type: "Unconfined" }, 1]);
});

test("the annotations can't change after the pod was created", () => {
  const { causes } = update("Pod", pod("unconfined"), (object) => {
    object.metadata.annotations = { [`${KEY}2`]: "unconfined" };
  });
  assert.ok(
    causes.includes(
      `metadata.annotations[${KEY}]: Forbidden: may not remove or update AppArmor annotations`,
    ),
  );
  assert.ok(
    causes.includes(`metadata.annotations[${KEY}2]: Forbidden: may not add AppArmor annotations`),
  );
});
