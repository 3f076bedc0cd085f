import assert from "node:assert/strict";
import { test } from "node:test";
import { builtinDefinitions, type KubeObject, type MutatingAdmissionPolicy } from "@flotilla/api";
import { FakeClock } from "@flotilla/testing";
import type { Authorizer } from "../../authz/authorizer.ts";
import type { EtcdStore } from "../../storage/etcd-store.ts";
import { createAdmission } from "../admission.ts";
import type { AdmissionPlugin } from "../plugin.ts";
import { admit, attributesFor, MemoryStore } from "../testing/fixture.ts";
import { mutatingAdmissionPolicies } from "./mutating-admission-policy.ts";

type Spec = NonNullable<MutatingAdmissionPolicy["spec"]>;

const RULES = {
  resourceRules: [{ operations: ["*"], apiGroups: [""], apiVersions: ["v1"], resources: ["pods"] }],
};
const PODS = { resource: "pods" };
const authorizer: Authorizer = {
  authorize: () => ({ allowed: false, denied: false, reason: "no" }),
  rulesFor: () => [],
};

const configuration = (expression: string) => ({
  patchType: "ApplyConfiguration",
  applyConfiguration: { expression },
});
const jsonPatch = (expression: string) => ({ patchType: "JSONPatch", jsonPatch: { expression } });

/**
 * Returns the plugin with one policy for each spec, called p0, p1 and so on, and a binding for each
 * policy.
 */
function fixture(
  specs: Partial<Spec>[],
  binding: object = {},
  store = new MemoryStore(),
): AdmissionPlugin {
  for (const [index, spec] of specs.entries()) {
    const name = `p${index}`;
    const defaults = {
      matchConstraints: RULES,
      failurePolicy: "Fail",
      reinvocationPolicy: "Never",
    };
    store.seed("mutatingadmissionpolicies", { metadata: { name }, spec: { ...defaults, ...spec } });
    store.seed("mutatingadmissionpolicybindings", {
      metadata: { name: `b${index}` },
      spec: { policyName: name, ...binding },
    });
  }
  store.seed("namespaces", { metadata: { name: "ns", labels: { team: "blue" } } });
  return mutatingAdmissionPolicies({
    clock: new FakeClock(),
    store: store as unknown as EtcdStore,
    definitions: builtinDefinitions(),
    authorizer,
  });
}

const pod = (metadata: object = {}): any => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "x", namespace: "ns", ...metadata },
  spec: { containers: [{ name: "main", image: "one" }] },
});

test("a policy adds a sidecar, which gets its defaults, and copies a label of the namespace", async () => {
  const object = pod({ annotations: { inject: "yes" } });
  const plugin = fixture([
    {
      matchConditions: [
        {
          name: "wanted",
          expression: "object.metadata.annotations[?'inject'].orValue('') == 'yes'",
        },
      ],
      variables: [{ name: "team", expression: "namespaceObject.metadata.labels['team']" }],
      mutations: [
        configuration(
          "Object{spec: Object.spec{initContainers: [Object.spec.initContainers{name: 'proxy', image: 'p:1', restartPolicy: 'Always'}]}}",
        ),
        configuration(
          "Object{metadata: Object.metadata{labels: {'team': variables.team, 'proxies': string(object.spec.initContainers.size())}}}",
        ),
      ],
    },
  ]);

  assert.equal(await admit(plugin, PODS, object), "");
  assert.deepEqual(object.metadata.labels, { team: "blue", proxies: "1" });
  const [sidecar] = object.spec.initContainers;
  assert.deepEqual(
    [sidecar.name, sidecar.imagePullPolicy],
    ["proxy", "IfNotPresent"],
    "defaults are applied",
  );

  const other = pod({ annotations: {} });
  assert.equal(await admit(plugin, PODS, other), "");
  assert.equal(other.spec.initContainers, undefined);
});

test("a JSON patch whose test fails is a no-op; one that doesn't apply rejects the request", async () => {
  const guarded = fixture([
    {
      mutations: [
        jsonPatch(
          "[JSONPatch{op: 'test', path: '/spec/containers/0/image', value: 'one'}, JSONPatch{op: 'replace', path: '/spec/containers/0/image', value: 'two'}]",
        ),
      ],
    },
  ]);

  const object = pod();
  for (const _ of [1, 2]) assert.equal(await admit(guarded, PODS, object), "");
  assert.equal(object.spec.containers[0].image, "two");

  const wrong = fixture([
    { mutations: [jsonPatch("[JSONPatch{op: 'add', path: '/spec/none/a', value: 1}]")] },
  ]);
  assert.equal(
    await admit(wrong, PODS, pod()),
    "policy 'p0' with binding 'b0' denied request: JSON Patch: add operation does not apply: doc is missing path: \"/spec/none/a\": missing value",
  );

  const unknown = fixture([
    { mutations: [jsonPatch("[JSONPatch{op: 'add', path: '/spec/none', value: 1}]")] },
  ]);
  assert.equal(
    await admit(unknown, PODS, pod()),
    'Internal error occurred: strict decoding error: unknown field "spec.none"',
  );
});

const REFUSED: [expression: string, problem: string][] = [
  [
    "Object{spec: Object.specx{}}",
    'type mismatch: unexpected type name "Object.specx", expected "Object.spec"',
  ],
  [
    "Object{spec: Object.spec{containers: [Object.spec.containers{name: 'main', args: ['x']}]}}",
    "error applying patch: invalid ApplyConfiguration: may not mutate atomic arrays, maps or structs: .spec.containers[0].args",
  ],
  [
    "Object{spec: object.nope}",
    "expression 'Object{spec: object.nope}' resulted in error: no such key: nope",
  ],
];
for (const [expression, problem] of REFUSED) {
  test(`refuses ${expression}, unless errors are ignored`, async () => {
    const mutations = [configuration(expression)];
    const object = pod();
    const response = await admit(fixture([{ mutations }]), PODS, object);
    assert.ok(
      response.startsWith(`policy 'p0' with binding 'b0' denied request: ${problem}`),
      response,
    );
    assert.equal(await admit(fixture([{ mutations, failurePolicy: "Ignore" }]), PODS, object), "");
    assert.deepEqual(object, pod());
  });
}

test("failurePolicy Ignore doesn't skip a mutation that exceeds a limit of Flotilla's own", async () => {
  const expression = "lists.range(70).all(i, !''.matches(string(i) + '.{1000}'))";
  for (const spec of [
    { mutations: [configuration(`${expression} ? Object{} : Object{}`)] },
    { mutations: [configuration("Object{}")], matchConditions: [{ name: "c", expression }] },
  ]) {
    const plugin = fixture([{ ...spec, failurePolicy: "Ignore" }]);
    assert.match(await admit(plugin, PODS, pod()), /Flotilla's own cost limit/);
  }
});

test("a rejection has the reason Invalid, and all problems as causes", async () => {
  const plugin = fixture([
    { mutations: [configuration("Object{x: 1}")] },
    { mutations: [configuration("Object{y: 1}")] },
  ]);
  await assert.rejects(
    async () => plugin.mutate!(attributesFor(PODS), pod(), undefined),
    ({ status }: any) => {
      assert.deepEqual(
        [status.code, status.reason, status.details.causes.length],
        [403, "Invalid", 2],
      );
      assert.deepEqual([status.details.kind, status.details.name], ["pods", "x"]);
      return true;
    },
  );
});

test("a policy runs once for each parameter of its binding", async () => {
  const label = (name: string) => ({
    metadata: { name, namespace: "ns", labels: { for: "p" } },
    data: { label: name },
  });
  const store = new MemoryStore().seed("configmaps", label("a"), label("b"));
  const spec = {
    paramKind: { apiVersion: "v1", kind: "ConfigMap" },
    mutations: [
      configuration("Object{metadata: Object.metadata{labels: {params.data.label: 'yes'}}}"),
    ],
  };

  const object = pod();
  assert.equal(
    await admit(
      fixture(
        [spec],
        { paramRef: { selector: { matchLabels: { for: "p" } }, parameterNotFoundAction: "Deny" } },
        store,
      ),
      PODS,
      object,
    ),
    "",
  );
  assert.deepEqual(object.metadata.labels, { a: "yes", b: "yes" });
});

test("a policy with IfNeeded runs once more if the object was patched", async () => {
  const count = (name: string) =>
    jsonPatch(
      `[JSONPatch{op: "add", path: "/metadata/annotations/${name}", value: string(int(object.metadata.annotations[?"${name}"].orValue("0")) + 1)}]`,
    );
  const once = { mutations: [count("once")] };
  const again = { mutations: [count("again")], reinvocationPolicy: "IfNeeded" };
  const later: AdmissionPlugin = {
    name: "Later",
    mutate(_, object) {
      (object as any).metadata.annotations.later ??= "yes";
    },
  };

  const run = async (...plugins: AdmissionPlugin[]) => {
    const object = pod({ annotations: {} }) as KubeObject;
    await createAdmission(plugins).mutate(attributesFor(PODS), object, undefined);
    return object.metadata.annotations;
  };

  assert.deepEqual(
    await run(fixture([once, again])),
    { once: "1", again: "2" },
    "its own patch counts, too",
  );
  assert.deepEqual(
    await run(fixture([again, once])),
    { once: "1", again: "2" },
    "another policy changed the object",
  );
  assert.deepEqual(
    await run(fixture([once, again]), later),
    { once: "1", again: "2", later: "yes" },
    "a plugin did",
  );
});
