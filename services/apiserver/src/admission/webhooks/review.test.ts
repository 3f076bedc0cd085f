import assert from "node:assert/strict";
import { test } from "node:test";
import { deniedBy, readReview } from "./review.ts";

const reviewWith = (response: unknown, more: object = {}) => ({
  kind: "AdmissionReview",
  apiVersion: "admission.k8s.io/v1",
  response,
  ...more,
});
const patch = Buffer.from('[{"op":"add","path":"/a","value":1}]').toString("base64");

function rejected(what: string, given: unknown, mutating: boolean, expected: string): void {
  test(what, () =>
    assert.throws(() => readReview("v1", "u", mutating, given), {
      message: `received invalid webhook response: ${expected}`,
    }),
  );
}

rejected("a review without a response", reviewWith(undefined), true, "webhook response was absent");
rejected("an empty response", null, true, "webhook response was absent");
rejected(
  "the response to another request",
  reviewWith({ uid: "x", allowed: true }),
  true,
  'expected response.uid="u", got "x"',
);
rejected(
  "another kind",
  reviewWith({ uid: "u" }, { kind: "Pod" }),
  true,
  "expected webhook response of admission.k8s.io/v1, Kind=AdmissionReview, got admission.k8s.io/v1, Kind=Pod",
);
rejected(
  "a patch without type",
  reviewWith({ uid: "u", patch }),
  true,
  "webhook returned response.patch but not response.patchType",
);
rejected(
  "a validating webhook that patches",
  reviewWith({ uid: "u", patch, patchType: "JSONPatch" }),
  false,
  "validating webhook may not return response.patch",
);

test("the patch is decoded; only `allowed: true` allows the request", () => {
  const read = readReview(
    "v1",
    "u",
    true,
    reviewWith({ uid: "u", allowed: true, patch, patchType: "JSONPatch", warnings: ["w"] }),
  );
  assert.deepEqual(
    [read.allowed, read.patch, read.warnings],
    [true, [{ op: "add", path: "/a", value: 1 }], ["w"]],
  );
  assert.equal(
    readReview("v1", "u", true, reviewWith({ uid: "u", allowed: "yes" })).allowed,
    false,
  );
  assert.deepEqual(readReview("v1beta1", "u", true, { response: { allowed: true, patch } }).patch, [
    { op: "add", path: "/a", value: 1 },
  ]);
});

test("a rejection always has an error code, even if the webhook's status is a success", () => {
  const table: [object | undefined, string, number][] = [
    [undefined, 'admission webhook "w" denied the request without explanation', 400],
    [{ message: "no" }, 'admission webhook "w" denied the request: no', 400],
    [
      { reason: "Forbidden", code: 403 },
      'admission webhook "w" denied the request: Forbidden',
      403,
    ],
    [
      { message: "ok", code: 200, status: "Success" },
      'admission webhook "w" denied the request: ok',
      400,
    ],
  ];
  for (const [status, message, code] of table) {
    const { status: shown } = deniedBy("w", status);
    assert.deepEqual([shown.message, shown.code, shown.status], [message, code, "Failure"]);
  }
});

test("a patch is only read if the webhook allows the request, and may be null", () => {
  const read = (response: object) =>
    readReview(
      "v1",
      "u",
      true,
      reviewWith({ uid: "u", allowed: true, patchType: "JSONPatch", ...response }),
    );
  assert.throws(() => read({ patch, patchType: "Merge" }), {
    message: 'unsupported patch type "Merge"',
  });
  assert.equal(read({ patch: btoa("null") }).patch, undefined);
  assert.equal(read({ patch: btoa("x"), allowed: false }).allowed, false);
  assert.deepEqual(read({ patch, warnings: ["", "a\nb", "c"] }).warnings, ["c"]);
});
