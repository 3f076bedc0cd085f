import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { until } from "@flotilla/testing";
import { kubectl, kubectlVersions } from "@flotilla/testing/clients.ts";
import { Caller } from "./caller.ts";
import { Harness } from "./harness.ts";

/**
 * Up to version 1.28, kubectl validates with OpenAPI v2 as protobuf,
 * and later versions with v3. `kubectl explain` can use either.
 */
describe("OpenAPI for kubectl", () => {
  const harness = new Harness();
  before(() => harness.start(1));
  after(() => harness.stop());

  for (const version of kubectlVersions()) {
    test(`kubectl ${version} validates objects before it sends them`, async () => {
      const manifest = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: bad}\ndate: {}\n";
      const { code, stderr } = await harness.kubectl(
        kubectl(version),
        ["create", "--validate=true", "-f", "-"],
        { stdin: manifest },
      );
      assert.equal(code, 1);
      assert.match(stderr, /unknown field "date"/);
    });
    test(`kubectl ${version} explains kinds with v2 and with v3`, async () => {
      const v3 = await harness.kubectl(kubectl(version), ["explain", "pod.spec.containers.ports"]);
      assert.match(
        v3.stdout,
        /KIND: +Pod\nVERSION: +v1\n(.|\n)*containerPort\s+<integer> +-required-/,
        v3.stderr,
      );
      const v2 = await harness.kubectl(kubectl(version), [
        "explain",
        "pod.spec.containers.ports",
        "--output=plaintext-openapiv2",
      ]);
      assert.match(
        v2.stdout,
        /KIND: +Pod\nVERSION: +v1\n(.|\n)*containerPort\s+<integer> +-required-/,
        v2.stderr,
      );
    });
  }

  test("OpenAPI v2 as JSON names the types of request and response bodies", async () => {
    const { stdout } = await harness.kubectl(kubectl(), ["get", "--raw", "/openapi/v2"]);
    const { paths, definitions } = JSON.parse(stdout);
    const { post } = paths["/api/v1/namespaces/{namespace}/pods"];
    assert.equal(post.operationId, "createCoreV1NamespacedPod");
    assert.equal(post.parameters[0].schema.$ref, "#/definitions/io.k8s.api.core.v1.Pod");
    assert.ok(paths["/api/v1/namespaces/{namespace}/pods/{name}/status"].patch);
    assert.ok(definitions["io.k8s.api.core.v1.PodList"]);
    const references = new Set(
      [...stdout.matchAll(/"\$ref":"#\/definitions\/([^"]+)"/g)].map(([, target]) => target!),
    );
    assert.deepEqual(
      [...references].filter((target) => !definitions[target]),
      [],
    );
  });

  test("unusual CRDs leave OpenAPI v2 and the list of CRDs readable, and replace no built-in type", async () => {
    const admin = Caller.admin(harness);
    const crds = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
    const properties = {
      count: { type: "integer", maximum: 9223372036854775000n },
      text: { type: "string", default: "\x7f" },
    };
    // The second one's definition is named io.k8s.api.core.v1.Pod.
    for (const [group, plural, kind] of [
      ["example.com", "counters", "Counter"],
      ["core.api.k8s.io", "impostors", "Pod"],
    ]) {
      const metadata = {
        name: `${plural}.${group}`,
        annotations: { "api-approved.kubernetes.io": "unapproved" },
      };
      const versions = [
        {
          name: "v1",
          served: true,
          storage: true,
          schema: { openAPIV3Schema: { type: "object", properties } },
        },
      ];
      const { status, text } = await admin.post(crds, {
        metadata,
        spec: { group, scope: "Cluster", names: { plural, kind }, versions },
      });
      assert.equal(status, 201, text);
      await until(async () => (await admin.request(`/apis/${group}/v1/${plural}`)).status === 200);
    }

    for (const field of ["counters.count", "pods.spec"]) {
      const { code, stderr } = await harness.kubectl(kubectl(), [
        "explain",
        field,
        "--output=plaintext-openapiv2",
      ]);
      assert.equal(code, 0, stderr);
    }
    assert.equal(
      (await admin.request(crds, { headers: { accept: "application/vnd.kubernetes.protobuf" } }))
        .status,
      200,
    );
  });
});
