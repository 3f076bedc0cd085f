/**
 * Tests of mutating admission policies from a user's point of view. They
 * are created and tried with kubectl, as in Kubernetes' documentation.
 */
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { Harness } from "./harness.ts";

const KUBECTL = Harness.kubectls().at(-1);

const PODS = {
  resourceRules: [
    { operations: ["CREATE"], apiGroups: [""], apiVersions: ["v1"], resources: ["pods"] },
  ],
};

/** Returns a policy and the binding that activates it. */
const policy = (name: string, spec: object) => [
  {
    apiVersion: "admissionregistration.k8s.io/v1",
    kind: "MutatingAdmissionPolicy",
    metadata: { name },
    spec: { matchConstraints: PODS, reinvocationPolicy: "IfNeeded", ...spec },
  },
  {
    apiVersion: "admissionregistration.k8s.io/v1",
    kind: "MutatingAdmissionPolicyBinding",
    metadata: { name: `${name}-binding` },
    spec: { policyName: name },
  },
];
const sidecar = (fields: string) => [
  {
    patchType: "ApplyConfiguration",
    applyConfiguration: {
      expression: `Object{spec: Object.spec{initContainers: [Object.spec.initContainers{name: "proxy", image: "mesh/proxy:v1.0.0", ${fields}}]}}`,
    },
  },
];

describe("mutating policies in a running server", { skip: !KUBECTL && "no kubectl here" }, () => {
  const harness = new Harness({
    flags: () => ["--runtime-config=admissionregistration.k8s.io/v1beta1=true"],
  });
  before(async () => {
    await harness.start(1);
    await harness.kubectl(KUBECTL!, ["create", "serviceaccount", "default"]);
  });
  after(() => harness.stop());

  const kubectl = async (line: string, input?: unknown) => {
    const { stdout, stderr } = await harness.kubectl(
      KUBECTL!,
      line.split(" "),
      input ? { stdin: JSON.stringify(input) } : {},
    );
    return `${stdout}${stderr}`.trim();
  };
  const apply = (...items: object[]) =>
    kubectl("apply -f -", { apiVersion: "v1", kind: "List", items });
  const run = (name: string, more = "") => kubectl(`run ${name} --image=nginx${more}`);
  const read = (name: string, path: string) => kubectl(`get pod ${name} -o jsonpath={${path}}`);

  test("a sidecar is added if an annotation requests it", async () => {
    const matchConditions = [
      {
        name: "asked-for",
        expression: "object.metadata.?annotations[?'inject-sidecar'].orValue('') == 'enabled'",
      },
      {
        name: "not-there-yet",
        expression: "!object.spec.?initContainers.orValue([]).exists(c, c.name == 'proxy')",
      },
    ];
    await apply(
      ...policy("sidecar", { matchConditions, mutations: sidecar('restartPolicy: "Always"') }),
    );

    assert.equal(await run("plain"), "pod/plain created");
    assert.equal(
      await run("meshed", " --annotations=inject-sidecar=enabled"),
      "pod/meshed created",
    );
    assert.equal(await read("plain", ".spec.initContainers"), "");
    assert.equal(
      await read("meshed", ".spec.initContainers[*]['name','restartPolicy','imagePullPolicy']"),
      "proxy Always IfNotPresent",
    );

    assert.match(
      await kubectl("get mutatingadmissionpolicies"),
      /^NAME +MUTATIONS +PARAMKIND +AGE\nsidecar +1 +<unset> /,
    );
    assert.match(
      await kubectl("get mutatingadmissionpolicybindings"),
      /^NAME +POLICYNAME +PARAMREF +AGE\nsidecar-binding +sidecar +<unset> /,
    );

    // Lists such as args have no keys, so they could only be replaced as a whole. Policies aren't
    // allowed to do that.
    await apply(...policy("sidecar", { matchConditions, mutations: sidecar('args: ["proxy"]') }));
    const refused = await run("refused", " --annotations=inject-sidecar=enabled");
    assert.match(
      refused,
      /^The pods "refused" is invalid: .*policy 'sidecar' with binding 'sidecar-binding' denied request: error applying patch: /,
    );
    assert.match(
      refused,
      /invalid ApplyConfiguration: may not mutate atomic arrays, maps or structs: \.spec\.initContainers\[0\]\.args$/,
    );
    await kubectl("delete mutatingadmissionpolicy sidecar");
  });

  test("a JSON patch is applied only if its test operation succeeds", async () => {
    const expression = `[
      JSONPatch{op: "test", path: "/spec/containers/0/image", value: "nginx"},
      JSONPatch{op: "replace", path: "/spec/containers/0/image", value: "registry.example.com/" + object.spec.containers[0].image},
      JSONPatch{op: "add", path: "/metadata/labels/" + jsonpatch.escapeKey("example.com/mirrored"), value: "true"}
    ]`;
    await apply(
      ...policy("mirror", { mutations: [{ patchType: "JSONPatch", jsonPatch: { expression } }] }),
    );
    assert.equal(await run("mirrored"), "pod/mirrored created");
    assert.equal(await read("mirrored", ".spec.containers[0].image"), "registry.example.com/nginx");
    assert.equal(await read("mirrored", ".metadata.labels.example\\.com/mirrored"), "true");
    assert.equal(await kubectl("run other --image=busybox"), "pod/other created");
    assert.equal(await read("other", ".spec.containers[0].image"), "busybox");
    await kubectl("delete mutatingadmissionpolicy mirror");
  });

  test("a policy is rejected if its expression doesn't return a patch", async () => {
    const [wrong] = policy("wrong", {
      mutations: [
        { patchType: "ApplyConfiguration", applyConfiguration: { expression: "object" } },
      ],
    });
    assert.equal(
      await apply(wrong!),
      'The MutatingAdmissionPolicy "wrong" is invalid: spec.mutations[0].applyConfiguration.expression: Invalid value: "object": must evaluate to Object but got dyn',
    );
    assert.match(
      await kubectl("explain mutatingadmissionpolicy.spec.mutations.jsonPatch"),
      /expression\t<string>/,
    );
  });

  test("v1beta1, which --runtime-config enables, is a view of the same policies", async () => {
    const matchConditions = [{ name: "own", expression: "object.metadata.name == 'beta'" }];
    const objects = policy("beta", {
      matchConditions,
      mutations: sidecar('restartPolicy: "Always"'),
    });
    const items = objects.map((object) => ({ ...object, apiVersion: `${object.apiVersion}beta1` }));
    assert.match(
      await kubectl("apply --server-side -f -", { apiVersion: "v1", kind: "List", items }),
      /beta serverside-applied/,
    );
    assert.equal(await run("beta"), "pod/beta created");
    assert.equal(await read("beta", ".spec.initContainers[*].name"), "proxy");
    const [v1, v1beta1] = ["v1", "v1beta1"].map(
      (version) => `mutatingadmissionpolicies.${version}.admissionregistration.k8s.io beta`,
    );
    await kubectl(`label ${v1} a=b`);
    const managers = await kubectl(`get ${v1} -o jsonpath={.metadata.managedFields[*].apiVersion}`);
    assert.equal(managers, "admissionregistration.k8s.io/v1beta1 admissionregistration.k8s.io/v1");
    assert.equal(
      await kubectl(`get ${v1beta1} -o jsonpath={.apiVersion},{.metadata.labels.a}`),
      "admissionregistration.k8s.io/v1beta1,b",
    );
  });
});
