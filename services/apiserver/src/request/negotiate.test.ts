import assert from "node:assert/strict";
import { test } from "node:test";
import { negotiate } from "./negotiate.ts";

const check = (accept: string | undefined, expected: string, protobuf = true) =>
  test(`Accept: ${accept}${protobuf ? "" : ", of a custom resource"}`, () => {
    const { media, as, version } = negotiate(accept, { protobuf });
    assert.equal(`${media} ${as} ${version}`, expected);
  });

check(undefined, "json object v1");
check("application/json, */*", "json object v1");
check(
  "application/json;as=Table;v=v1;g=meta.k8s.io,application/json;as=Table;v=v1beta1;g=meta.k8s.io,application/json",
  "json table v1",
);
check("application/json;as=Table;v=v2;g=meta.k8s.io,application/json", "json object v1");
check("application/vnd.kubernetes.protobuf,application/json", "protobuf object v1");
check("application/json,application/vnd.kubernetes.protobuf", "json object v1");
check("application/vnd.kubernetes.protobuf,application/json", "json object v1", false);
check(
  "application/vnd.kubernetes.protobuf;as=Table;v=v1;g=meta.k8s.io,application/json",
  "json object v1",
);
check(
  "application/vnd.kubernetes.protobuf;as=PartialObjectMetadata;v=v1;g=meta.k8s.io",
  "protobuf metadata v1",
);
check("application/vnd.kubernetes.protobuf", "protobuf object v1");
check("application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1", "json metadata-list v1");
check("application/yaml", "yaml object v1");
test("no acceptable media type", () =>
  assert.throws(() => negotiate("text/html", { protobuf: true }), {
    message: /only the following media types/,
  }));
test("only protobuf is accepted, but the object is a custom resource", () =>
  assert.throws(() => negotiate("application/vnd.kubernetes.protobuf", { protobuf: false }), {
    message: "only the following media types are accepted: application/json, application/yaml",
  }));
test("only a Table is accepted, but the object is a review", () => {
  const table = "application/json;as=Table;v=v1;g=meta.k8s.io";
  assert.throws(() => negotiate(table, { protobuf: true, transforms: false }), {
    message: /only the following media types/,
  });
  assert.equal(
    negotiate(`${table},application/json`, { protobuf: true, transforms: false }).as,
    "object",
  );
});
