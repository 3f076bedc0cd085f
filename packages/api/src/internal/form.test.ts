import assert from "node:assert/strict";
import { test } from "node:test";
import { internalDifference, internalForm } from "./form.ts";
import { LAYOUTS } from "./layouts.ts";

test("the members of all internal types are found in version v1", () => {
  for (const line of LAYOUTS.trim().split("\n")) {
    const [home, name] = line.split(" ")[0]!.split(".");
    assert.ok(internalForm(`${home}/v1.${name}`, {}), line);
  }
});

test("unset members are null or have the zero value of their type", () => {
  assert.equal(
    JSON.stringify(internalForm("core/v1.ServicePort", { port: 99, protocol: "TCP" })),
    '{"Name":"","Protocol":"TCP","AppProtocol":null,"Port":99,"TargetPort":0,"NodePort":0}',
  );
  assert.equal(internalForm("batch/v1.SuccessPolicy", undefined), null);
});

test("metadata is a part of templates, and the host's namespaces belong to the security context", () => {
  const template = {
    metadata: { labels: { b: "1", a: "2" } },
    spec: { hostNetwork: true, containers: [] },
  };
  const shown = JSON.stringify(internalForm("core/v1.PodTemplateSpec", template));
  assert.match(
    shown,
    /^\{"labels":\{"a":"2","b":"1"\},"Spec":\{"Volumes":null,"InitContainers":null,"Containers":\[\],/,
  );
  assert.match(
    shown,
    /"SecurityContext":\{"HostNetwork":true,"HostPID":false,"HostIPC":false,"ShareProcessNamespace":null,/,
  );
});

test("diffs have three lines of context", () => {
  const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "8Gi" } } };
  const larger = { ...claim, resources: { requests: { a: "0", storage: "8Gi" } } };
  assert.equal(
    internalDifference("core/v1.PersistentVolumeClaimSpec", claim, larger),
    `@@ -6,6 +6,7 @@
  "Resources": {
   "Limits": null,
   "Requests": {
+   "a": "0",
    "storage": "8Gi"
   }
  },
`,
  );
  assert.equal(internalDifference("core/v1.PersistentVolumeClaimSpec", claim, claim), "");
});
