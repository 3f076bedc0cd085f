/**
 * Inputs that were once expensive, or that random choices are unlikely to find. The fuzzer starts
 * with these.
 */
import {
  type Build,
  buildMap,
  generateName,
  type Input,
  MEDIA,
  pump,
  type Request,
  times,
} from "./input.ts";
import { THINGS } from "./measure.ts";

const CONFIG_MAPS = "/api/v1/namespaces/ns/configmaps";
const PODS = "/api/v1/namespaces/ns/pods";
const metadata = { name: "x" };
const THING = { apiVersion: "example.com/v1", kind: "Thing", metadata };

const serializeBody = (body: unknown): string =>
  typeof body === "string" ? body : JSON.stringify(body);
const post = (uri: string, body: unknown, contentType = MEDIA.json): Request => ({
  method: "POST",
  uri,
  contentType,
  body: serializeBody(body),
});
const patch = (uri: string, contentType: string, body: unknown, manager = "m"): Request => ({
  method: "PATCH",
  uri: `${uri}/x?fieldManager=${manager}`,
  contentType,
  body: serializeBody(body),
});
const yaml = (text: string): Request[] => [
  post(THINGS, `metadata: {name: x}\n${text}`, MEDIA.yaml),
];
const thing = (spec: unknown) => ({ ...THING, spec });
const pod = (spec: object) => ({
  metadata,
  spec: { containers: [{ name: "c", image: "i" }], ...spec },
});
const nested = (depth: number, inner: unknown): unknown =>
  depth === 0 ? inner : { b: nested(depth - 1, inner), a: 0 };
const jsonPatch = (operations: unknown[]): Request[] => [
  post(THINGS, thing({})),
  patch(THINGS, MEDIA.jsonPatch, operations),
];

const list = (query: string): Request[] => [
  ...times(200, (index) =>
    post(CONFIG_MAPS, { metadata: { name: generateName(index), labels: { a: "b" } } }),
  ),
  { method: "GET", uri: `${CONFIG_MAPS}?${query.slice(0, 1_000_000)}` },
];

const crd = (schema: object): Request[] => [
  post("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {
    metadata: { name: "as.example.org" },
    spec: {
      group: "example.org",
      scope: "Cluster",
      names: { plural: "as", kind: "A" },
      versions: [
        {
          name: "v1",
          served: true,
          storage: true,
          schema: { openAPIV3Schema: { type: "object", ...schema } },
        },
      ],
    },
  }),
];

/**
 * Returns the requests that create a CRD with a validation rule. The rule is compiled, and then
 * evaluated for the default value.
 */
const rule = (expression: string, text = ""): Request[] =>
  crd({
    properties: {
      a: { type: "string", default: text, "x-kubernetes-validations": [{ rule: expression }] },
    },
  });

/**
 * Returns the requests that create and exercise a ValidatingAdmissionPolicy. The expression is
 * evaluated once per binding, for a ConfigMap with the text in `data.a`.
 */
function policy(expression: string, text: string, bindings = 1): Request[] {
  const group = "/apis/admissionregistration.k8s.io/v1";
  const resourceRules = [
    { operations: ["*"], apiGroups: [""], apiVersions: ["v1"], resources: ["configmaps"] },
  ];

  return [
    post(`${group}/validatingadmissionpolicies`, {
      metadata,
      spec: { matchConstraints: { resourceRules }, validations: [{ expression }] },
    }),
    ...times(bindings, (i) =>
      post(`${group}/validatingadmissionpolicybindings`, {
        metadata: { name: `b${i}` },
        spec: { policyName: metadata.name, validationActions: ["Deny"] },
      }),
    ),
    post(CONFIG_MAPS, { metadata, data: { a: text } }),
  ];
}

const bits = (size: number): string => times(size / 12, (i) => i.toString(2)).join("");

const doubled = `[[1]]${".map(x, [x, x])".repeat(28)}`;

const ATTACKS: Record<string, Build> = {
  "YAML: aliases of aliases of an empty list": (size) =>
    yaml(`a: &a []\nb: &b [${pump("*a,", size / 2)}]\nc: [${pump("*b,", size / 2)}]`),
  "YAML: billion laughs": () =>
    yaml(`a0: &a0 []\n${times(30, (i) => `a${i + 1}: &a${i + 1} [*a${i}, *a${i}]\n`).join("")}`),
  "YAML: aliases of a long string": (size) =>
    yaml(`spec: {a: [&a ${pump("x", size / 2)}${pump(",*a", size / 2)}]}`),
  "YAML: flat list": (size) => yaml(`spec: {a: [${pump("1,", size)}]}`),
  "YAML: block map": (size) =>
    yaml(`spec:\n${times(size / 10, (i) => ` ${generateName(i)}: 1\n`).join("")}`),
  "YAML: nested merges": (size) =>
    yaml(`spec: ${"{<<: ".repeat(150)}{${times(size / 6, generateName)}}${"}".repeat(150)}`),
  "YAML: nested keys": (size) =>
    yaml(`spec: ${"[".repeat(190)}${pump("1,", size)}${"]: 1".repeat(189)}]`),
  "YAML: duplicate keys": (size) => yaml(pump("a: 1\n", size)),
  "YAML: unindented brackets": (size) => yaml(pump("a: [\n]\n", size)),
  "JSON: an error that repeats a text of escaped characters": (size) => [
    post(PODS, pod({ hostname: "<".repeat(size) })),
  ],
  "YAML: response for a large object": (size) => [
    { ...post(THINGS, thing(buildMap(size / 10, () => 0))), accept: MEDIA.yaml },
  ],
  "YAML: response for a deep object": (size) => [
    {
      ...post(
        THINGS,
        thing(
          nested(
            300,
            times(size / 2, () => 0),
          ),
        ),
      ),
      accept: MEDIA.yaml,
    },
  ],
  "JSON: duplicates below a long key": (size) => [
    post(PODS, `{"${pump("k", size / 2)}":{${pump('"a":1,', size / 2)}"a":1},"x":1,"x":1}`),
  ],
  "JSON: duplicates in a custom resource": (size) => [
    post(THINGS, `{"${pump("k", size / 2)}":{${pump('"a":1,', size / 2)}"a":1}}`),
  ],
  "JSON: wrong types": (size) => [post(PODS, `{"metadata":{"finalizers":[${pump("1,", size)}1]}}`)],
  "JSON: empty containers": (size) => [
    post(PODS, pod({ containers: times(size / 3, () => ({})) })),
  ],
  "JSON: valid containers": (size) => [
    post(
      PODS,
      pod({ containers: times(size / 30, (i) => ({ name: generateName(i), image: "i" })) }),
    ),
  ],
  "JSON: huge exponents": (size) => [
    post(PODS, pod({ overhead: buildMap(size / 17, (i) => `1e${i % 2 ? 100 : -9999}`) })),
  ],
  "Pod: mounts and devices": (size) => {
    const volumeMounts = times(size / 70, (i) => ({ name: "a", mountPath: `/${i}` }));
    const volumeDevices = times(size / 70, (i) => ({
      name: generateName(i),
      devicePath: `/d${i}`,
    }));
    return [
      post(PODS, pod({ containers: [{ name: "c", image: "i", volumeMounts, volumeDevices }] })),
    ];
  },
  "Pod: update with many tolerations": (size) => {
    const tolerations = times(size / 40, (i) => ({ key: generateName(i) }));
    return [
      post(PODS, pod({ tolerations })),
      patch(PODS, MEDIA.merge, { spec: { tolerations: tolerations.toReversed() } }),
    ];
  },
  "Pod: difference of an immutable field": (size) => {
    const withArgs = (step: number) =>
      pod({
        containers: [
          { name: "c", image: "i", args: times(size / 10, (i) => generateName(i * step)) },
        ],
      });
    return [post(PODS, withArgs(1)), patch(PODS, MEDIA.merge, withArgs(2))];
  },
  "custom resource: many names": (size) => [post(THINGS, thing(buildMap(size / 10, () => 0)))],
  "custom resource: many names, deeply nested": (size) => [
    post(
      THINGS,
      thing(
        nested(
          900,
          buildMap(size / 10, () => 0),
        ),
      ),
    ),
  ],
  "custom resource: errors below a long key": (size) => [
    post(THINGS, {
      ...THING,
      checked: { lists: { [pump("k", size / 2)]: times(size / 4, () => 0) } },
    }),
  ],
  "JSON patch: moves": (size) =>
    jsonPatch([
      { op: "add", path: "/spec/0", value: times(size / 6, () => ({})) },
      ...times(Math.min(9_000, size / 100), (i) => ({
        op: "move",
        from: `/spec/${i % 2}`,
        path: `/spec/${(i + 1) % 2}`,
      })),
    ]),
  "JSON patch: inserts at the front": (size) =>
    jsonPatch([
      { op: "add", path: "/spec/a", value: times(size / 6, () => ({})) },
      ...times(Math.min(9_000, size / 100), () => ({ op: "add", path: "/spec/a/0", value: 0 })),
    ]),
  "JSON patch: copies of copies": () =>
    jsonPatch(times(40, (i) => ({ op: "copy", from: "/spec", path: `/spec/${generateName(i)}` }))),
  "JSON patch: long pointer": (size) => jsonPatch([{ op: "add", path: pump("/", size) }]),
  "strategic patch: one item many times": (size) => [
    post(PODS, pod({})),
    patch(PODS, MEDIA.strategic, {
      spec: {
        containers: times(size / 40, (i) => ({ name: "c", env: [{ name: generateName(i) }] })),
      },
    }),
  ],
  "strategic patch: error about a deep value": (size) => [
    post(PODS, pod({})),
    patch(PODS, MEDIA.strategic, { $patch: "x", a: nested(900, pump("x", size)) }),
  ],
  "apply: conflicts below a long key": (size) =>
    [0, 1].map((value) =>
      patch(
        THINGS,
        MEDIA.apply,
        thing({ [pump("k", size / 4)]: buildMap(size / 40, () => value) }),
        `m${value}`,
      ),
    ),
  "apply: replaces all names": (size) =>
    ["a", "b"].map((key) =>
      patch(THINGS, MEDIA.apply, thing({ [key]: buildMap(size / 10, () => 0) })),
    ),
  "apply: many managers": (size) => {
    const entry = { operation: "Apply", apiVersion: THING.apiVersion, fieldsType: "FieldsV1" };
    const managedFields = times(size / 300, (i) => ({
      ...entry,
      manager: generateName(i),
      fieldsV1: { "f:spec": { [`f:o${i}`]: {} } },
    }));
    return [
      post(THINGS, { ...THING, metadata: { ...metadata, managedFields } }),
      patch(THINGS, MEDIA.apply, thing({ a: 1 })),
      patch(THINGS, MEDIA.apply, thing(buildMap(size / 20, () => 0))),
    ];
  },
  "label selector: many requirements": (size) => list(`labelSelector=${pump("!b,", size)}a`),
  "label selector: many values": (size) =>
    list(`labelSelector=a+in+(${times(size / 6, generateName)})`),
  "field selector: many terms": (size) => list(`fieldSelector=${pump("metadata.name!=,", size)}`),
  "CEL: many syntax errors": (size) => rule(pump("#", Math.min(size, 99_000))),
  "CEL: many type errors": (size) => rule(`[${pump("x,", Math.min(size, 99_000))}x]`),
  "CEL: trim": (size) => [post(THINGS, { ...THING, checked: { text: `x${pump(" ", size)}x` } })],
  "CEL: equal sets": (size) => {
    const checked = { set: times(size / 8, generateName) };
    return [post(THINGS, { ...THING, checked }), patch(THINGS, MEDIA.merge, { checked })];
  },
  "CEL: size in a loop": (size) =>
    rule("lists.range(50000).all(i, self.size() > 0)", pump("x", size)),
  "CEL: conversion in a loop": (size) =>
    rule("lists.range(50000).all(i, !isQuantity(self))", pump("1", size)),
  "CEL: errors in a loop": () => rule("lists.range(200000).exists(i, 1 / 0 == i)"),
  "CEL: time zones in a loop": () =>
    rule("lists.range(50000).all(i, timestamp(i).getHours('Europe/Berlin') >= 0)"),
  "CEL: replace with itself": (size) => rule("self.replace('x', self) != ''", pump("x", size / 16)),
  "CEL: flatten a doubled list": () => rule(`dyn(${doubled}).flatten(30).size() > 0`),
  "CEL: format a doubled list": () => rule(`'%s'.format([${doubled}]) != ''`),
  "CEL: doubled types": () => rule(`[1]${".map(x, {x: x})".repeat(28)} == 1`),
  "CEL: large regular expression": () => rule(`self.matches('${"a{1000}".repeat(1_400)}')`),
  "CEL: many regular expressions": (size) => {
    const rules = times(size / 40, (i) => ({ rule: `''.matches('${i}.{1000}')` }));
    return crd({ "x-kubernetes-validations": rules });
  },
  "CEL: regular expressions that are built in a loop": () =>
    rule("lists.range(5000).all(i, !self.matches(string(i) + '.{1000}'))"),
  "CEL: case folding of large ranges": (size) => {
    const rules = times(size / 800, (i) => ({ rule: `''.matches(r'(?i)${i}[B-\\x{1e900}]')` }));
    return crd({ "x-kubernetes-validations": rules });
  },
  "CEL: work that is spread over many rules": (size) => {
    const rules = times(size / 400, () => ({ rule: "lists.range(10).all(i, self.size() > 0)" }));
    return crd({
      properties: {
        a: { type: "string", default: pump("é", size / 4), "x-kubernetes-validations": rules },
      },
    });
  },
  "policy: a text that keeps many states of a pattern alive": (size) =>
    policy("object.data.a.matches('1[01]{1000}[xy]')", bits(size / 4)),
  "policy: many bindings": (size) =>
    policy("object.data.a.matches('1[01]{30}[xy]')", bits(16_000), Math.ceil(size / 32_000)),
  "CRD: a text that keeps many states of a pattern alive": (size) =>
    crd({ properties: { a: { type: "string", pattern: "1[01]{1000}[xy]", default: bits(size) } } }),
  "CRD: many patterns that read one long text": (size) => {
    const allOf = times(size / 40, () => ({ pattern: "^x*$" }));
    return crd({ properties: { a: { type: "string", allOf, default: pump("x", size / 2) } } });
  },
  "CRD: large pattern": (size) =>
    crd({ properties: { a: { type: "string", pattern: pump("a{1000}", size) } } }),
  "CRD: many patterns": (size) =>
    crd({ properties: buildMap(size / 50, (i) => ({ type: "string", pattern: `${i}.{1000}` })) }),
  "CRD: many properties": (size) =>
    crd({ properties: buildMap(size / 26, () => ({ type: "string" })) }),
  "CRD: many rules": (size) =>
    crd({ "x-kubernetes-validations": times(size / 20, (i) => ({ rule: `${i} > 0` })) }),
  "CRD: many costly defaults": (size) => {
    const rules = [{ rule: "lists.range(100000).all(i, i >= 0)" }];
    return crd({
      properties: buildMap(size / 120, () => ({
        type: "string",
        default: "",
        "x-kubernetes-validations": rules,
      })),
    });
  },
};

export const attacks: Input[] = Object.entries(ATTACKS).map(([name, build]) => ({ name, build }));
