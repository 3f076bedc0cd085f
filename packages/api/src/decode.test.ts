import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { parse } from "yaml";
import { decodeAs } from "./decode.ts";
import type { FieldValidation } from "./definition.ts";
import { encodeProtobuf } from "./protobuf/envelope.ts";
import { KUBERNETES_YAML } from "./yaml.ts";

const POD = { schema: "core/v1.Pod", group: "", version: "v1", kind: "Pod" };
const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
const decode = (text: string, fieldValidation: FieldValidation = "Strict") =>
  decodeAs(POD, bytes(text), { fieldValidation });

test("bodies that aren't a valid pod are rejected with upstream's messages", () => {
  const table: [string, string][] = [
    [
      '{"spec":{"containers":"x"}}',
      "json: cannot unmarshal string into Go struct field PodSpec.spec.containers of type []v1.Container",
    ],
    [
      '{"spec":{"containers":[{"image":1}]}}',
      "json: cannot unmarshal number into Go struct field Container.spec.containers.image of type string",
    ],
    [
      '{"metadata":{"labels":{"a":1}}}',
      "json: cannot unmarshal number into Go struct field ObjectMeta.metadata.labels of type string",
    ],
    ['{"spec":{"foo":1}}', 'strict decoding error: unknown field "spec.foo"'],
    [
      '{"spec":{"containers":[{"bar":1}]}}',
      'strict decoding error: unknown field "spec.containers[0].bar"',
    ],
    [
      '{"spec":{"hostname":"a","hostname":"b"}}',
      'strict decoding error: duplicate field "spec.hostname"',
    ],
  ];

  for (const [text, problem] of table) {
    assert.throws(
      () => decode(text),
      { message: `Pod in version "v1" cannot be handled as a Pod: ${problem}` },
      text,
    );
  }
});

test("errors from custom unmarshalers take precedence over type errors, as in Go's decoder", () => {
  const rejection = (spec: string) => {
    try {
      decode(`{"spec":${spec}}`);
    } catch (error) {
      return (error as Error).message.replace(/.* cannot be handled as a Pod: /, "");
    }
    return "";
  };
  const quantity = '"overhead":{"cpu":"x"}';
  assert.match(rejection(`{"hostname":1,"subdomain":2,${quantity}}`), /^quantities must match/);
  assert.match(
    rejection('{"hostname":1,"subdomain":true}'),
    /cannot unmarshal number .* PodSpec.spec.hostname /,
  );
  // Go names the struct that has the sources of a volume, although JSON doesn't.
  assert.match(
    rejection('{"volumes":[{"secret":[]}]}'),
    /Go struct field Volume.spec.volumes.VolumeSource.secret of type v1.SecretVolumeSource/,
  );
});

test("bytes may be written as a list of numbers", () => {
  const secret = { schema: "core/v1.Secret", group: "", version: "v1", kind: "Secret" };
  const data = (value: unknown) =>
    decodeAs(secret, bytes(JSON.stringify({ data: { a: value } }))).object["data"];
  assert.deepEqual([data([104, 105]), data([])], [{ a: "aGk=" }, { a: "" }]);
  assert.throws(
    () => data([256]),
    /cannot unmarshal number 256 into Go struct field Secret.data of type uint8/,
  );
});

test("fields that Go always writes are present, also in items that were null", () => {
  const reference = { resourceFieldRef: { resource: "limits.cpu" } };
  const containers = [{ name: "c", env: [{ name: "CPU", valueFrom: reference }] }];
  const { object } = decode(
    JSON.stringify({ spec: { volumes: [null, { emptyDir: {} }], containers } }),
  );
  const env = [
    { name: "CPU", valueFrom: { resourceFieldRef: { resource: "limits.cpu", divisor: "0" } } },
  ];
  assert.deepEqual(object["spec"], {
    volumes: [{ name: "" }, { emptyDir: {}, name: "" }],
    containers: [{ name: "c", env, resources: {} }],
  });
});

test("Warn reports unknown fields, and Ignore drops them silently", () => {
  assert.deepEqual(decode('{"spec":{"foo":1}}', "Warn").warnings, ['unknown field "spec.foo"']);
  const ignored = decode('{"spec":{"foo":1}}', "Ignore");
  assert.deepEqual(ignored.warnings, []);
  assert.equal("foo" in (ignored.object["spec"] as object), false);
});

test("unknown and duplicate fields are reported in document order", () => {
  const text =
    '{"spec":{"foo":{"a":1,"a":2},"hostname":"a","hostname":"b","foo":1},"bar":[{"a":1}],"metadata":{"labels":{"x":"","x":""}}}';
  const problems = [
    'unknown field "spec.foo"',
    'duplicate field "spec.hostname"',
    'unknown field "bar"',
    'duplicate field "metadata.labels.x"',
  ];
  assert.deepEqual(decode(text, "Warn").warnings, problems);
});

test("a duplicate YAML key is rejected with upstream's message in strict mode; otherwise the last value wins", () => {
  const text = "metadata:\n  name: a\nspec:\n  zoo: 1\n  hostname: a\n  hostname: b\n  bar: 1\n";
  const read = (fieldValidation: FieldValidation) =>
    decodeAs(POD, bytes(text), { contentType: "application/yaml", fieldValidation });
  const duplicate = 'line 6: key "hostname" already set in map';
  const unknown = ['unknown field "spec.bar"', 'unknown field "spec.zoo"'];
  assert.throws(() => read("Strict"), {
    message: `Pod in version "v1" cannot be handled as a Pod: strict decoding error: yaml: unmarshal errors:\n  ${duplicate}, ${unknown.join(", ")}`,
  });
  assert.deepEqual(read("Warn").warnings, [duplicate, ...unknown]);
  const { object, warnings } = read("Ignore");
  assert.deepEqual([object["spec"], warnings], [{ hostname: "b" }, []]);
});

test("colons, quotes and escapes inside strings aren't mistaken for duplicate keys", () => {
  const annotation = fc.string({ unit: fc.constantFrom(":", '"', "\\", "{", ",", "a") });
  fc.assert(
    fc.property(fc.dictionary(annotation, annotation), (annotations) => {
      assert.deepEqual(decode(JSON.stringify({ metadata: { annotations } })).warnings, []);
    }),
  );
});

test("a pod round-trips through protobuf", () => {
  const text = JSON.stringify({
    metadata: {
      name: "a",
      labels: { x: "y" },
      creationTimestamp: "2024-01-02T03:04:05Z",
      ownerReferences: [{ apiVersion: "v1", kind: "X", name: "n", uid: "u", controller: true }],
    },
    spec: {
      terminationGracePeriodSeconds: 0,
      priority: -5,
      nodeSelector: { zone: "1" },
      volumes: [{ name: "v", emptyDir: {} }],
      containers: [
        {
          name: "c",
          image: "i:1",
          env: [{ name: "E", valueFrom: { secretKeyRef: { name: "s", key: "k" } } }],
          livenessProbe: { httpGet: { port: "web" }, periodSeconds: 3 },
          readinessProbe: { tcpSocket: { port: 80 } },
          resources: { requests: { cpu: "100m", memory: "1Gi" } },
        },
      ],
    },
  });

  const { object } = decode(text);
  const contentType = "application/vnd.kubernetes.protobuf";
  assert.deepEqual(
    decodeAs(POD, encodeProtobuf(POD.schema, object), { contentType }).object,
    object,
  );
});

test("the protobuf decoder throws only BadRequest, whatever the bytes", () => {
  fc.assert(
    fc.property(fc.uint8Array({ maxLength: 60 }), (tail) => {
      const body = Uint8Array.of(0x6b, 0x38, 0x73, 0, 0x12, tail.length, ...tail);
      try {
        decodeAs(POD, body, { contentType: "application/vnd.kubernetes.protobuf" });
      } catch (error) {
        assert.equal((error as { reason?: string }).reason, "BadRequest", String(error));
      }
    }),
    { numRuns: 2000 },
  );
});

test("a kind that several groups share is accepted with the apiVersion of each, in JSON and protobuf", () => {
  const expected = {
    schema: "meta/v1.DeleteOptions",
    group: "",
    version: "v1",
    kind: "DeleteOptions",
    alsoIn: ["apps/v1"],
  };
  const tree = (apiVersion: string) => ({
    apiVersion,
    kind: "DeleteOptions",
    propagationPolicy: "Orphan",
  });

  for (const apiVersion of ["v1", "apps/v1"]) {
    const { object } = decodeAs(expected, bytes(JSON.stringify(tree(apiVersion))));
    assert.deepEqual(object, tree(apiVersion));
    const binary = encodeProtobuf("meta/v1.DeleteOptions", tree(apiVersion) as never);
    assert.equal(
      decodeAs(expected, binary, { contentType: "application/vnd.kubernetes.protobuf" }).object[
        "propagationPolicy"
      ],
      "Orphan",
    );
  }

  assert.throws(() => decodeAs(expected, bytes(JSON.stringify(tree("batch/v1")))), {
    message: "the API version in the data (batch/v1) does not match the expected API version (v1)",
  });
});

test("fields behind disabled feature gates are dropped silently, in JSON and protobuf", () => {
  const kind = {
    schema: "coordination/v1.Lease",
    group: "coordination.k8s.io",
    version: "v1",
    kind: "Lease",
  };
  const lease = {
    apiVersion: "coordination.k8s.io/v1",
    kind: "Lease",
    metadata: { name: "x" },
    spec: { holderIdentity: "a", preferredHolder: "b" },
  };
  const read = (body: Uint8Array, contentType: string) =>
    decodeAs(kind, body, { contentType, fieldValidation: "Strict" });
  for (const { object, warnings } of [
    read(bytes(JSON.stringify(lease)), "application/json"),
    read(encodeProtobuf(kind.schema, lease), "application/vnd.kubernetes.protobuf"),
  ]) {
    assert.deepEqual([object["spec"], warnings], [{ holderIdentity: "a" }, []]);
  }
});

test("YAML is parsed like kubectl: y is true, 010 is 8, and timestamps are strings", () => {
  const text =
    "metadata: {creationTimestamp: 2025-01-01T00:00:00Z, generation: 010, annotations: {y: 12:30, a: 2025-01-01}}\nspec: {hostPID: on}";
  const { object } = decodeAs(POD, bytes(text), {
    contentType: "application/yaml",
    fieldValidation: "Strict",
  });
  const annotations = { true: "12:30", a: "2025-01-01" };
  assert.deepEqual(object.metadata, {
    creationTimestamp: "2025-01-01T00:00:00Z",
    generation: 8,
    annotations,
  });
  assert.equal((object["spec"] as { hostPID: boolean }).hostPID, true);
});

test("YAML integers keep 64-bit precision in every notation", () => {
  const text =
    "[9223372036854775807, -9007199254740993, 0x7fffffffffffffff, 0o777777777777777777777, 0777777777777777777777, 9223372036854775808, 0_]";
  const max = 2n ** 63n - 1n;
  assert.deepEqual(parse(text, KUBERNETES_YAML), [
    max,
    -(2n ** 53n) - 1n,
    max,
    max,
    max,
    2 ** 63,
    Number.NaN,
  ]);
});

test("a lone dot and e5 are strings in YAML, since numbers need a digit", () => {
  const text = '[., e5, "-", .5, 1., 1e3, .5e1, -1.5]';
  assert.deepEqual(parse(text, KUBERNETES_YAML), [".", "e5", "-", 0.5, 1, 1000, 5, -1.5]);
});
