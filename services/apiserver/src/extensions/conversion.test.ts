import assert from "node:assert/strict";
import { test } from "node:test";
import type { CustomResourceDefinition } from "@flotilla/api";
import { seededRandom } from "@flotilla/base";
import { webhookConverter } from "./conversion.ts";

const THING = { apiVersion: "example.com/v1", kind: "Thing", metadata: { name: "x" } };
const CONVERTED = { ...THING, apiVersion: "example.com/v2" };

/**
 * Converts an object with a webhook that only supports `reviewVersion`. `change` alters its
 * otherwise valid response.
 */
function convert(reviewVersion: string, change: (response: object) => object) {
  const webhook = {
    clientConfig: { url: "https://example.com" },
    conversionReviewVersions: [reviewVersion],
  };
  const crd = {
    spec: { group: "example.com", names: { kind: "Thing" }, conversion: { webhook } },
  } as CustomResourceDefinition;
  const post = async (_: unknown, { apiVersion, kind, request }: any) => {
    assert.equal(apiVersion, `apiextensions.k8s.io/${reviewVersion}`);
    return {
      apiVersion,
      kind,
      response: change({
        uid: request.uid,
        result: { status: "Success" },
        convertedObjects: [CONVERTED],
      }),
    };
  };
  return webhookConverter({ webhooks: { post }, random: seededRandom(1) }, crd)([THING], "v2");
}

test("a webhook gets its preferred ConversionReview version, and must echo the UID only in v1", async () => {
  const withoutUid = (response: object) => ({ ...response, uid: "" });
  assert.deepEqual(await convert("v1beta1", withoutUid), [CONVERTED]);
  await assert.rejects(convert("v1", withoutUid), /failed: expected response.uid=".+", got ""/);
});

test("a webhook can't move an object or give it invalid labels", async () => {
  const withMeta = (more: object) => (response: object) => ({
    ...response,
    convertedObjects: [{ ...CONVERTED, metadata: { name: "x", ...more } }],
  });
  await assert.rejects(
    convert("v1", withMeta({ namespace: "z" })),
    /returned invalid object: must have the same namespace/,
  );
  await assert.rejects(
    convert("v1", withMeta({ labels: { a: "!" } })),
    /returned invalid metadata: metadata.labels: Invalid value: "!"/,
  );
});
