import assert from "node:assert/strict";
import { test } from "node:test";
import type { User } from "../../request/call.ts";
import type { AuthenticationOutput } from "../authenticator.ts";
import { tokenFixture } from "./testing/fixture.ts";

const SPEC = {
  namespace: "ns",
  serviceAccount: { name: "default", uid: "a1" },
  audiences: ["api"],
  expirationSeconds: 3600,
};
const POD = { name: "web", uid: "p1" };
const NODE = { name: "w1", uid: "n1" };

const getUserName = (user: User | undefined) => user?.name;

test("tokens of a former issuer are accepted while it is still configured; new tokens name the first issuer", async () => {
  const { make } = tokenFixture();
  const { token } = await make("https://old").issue(SPEC);
  const authenticatedName = async (...issuers: string[]) =>
    getUserName(
      (await make(...issuers).authenticate(token, ["api"], { annotations: {}, warnings: [] }))
        ?.user,
    );
  assert.equal(
    await authenticatedName("https://new", "https://old"),
    "system:serviceaccount:ns:default",
  );
  assert.equal(make("https://new", "https://old").issuer, "https://new");
  assert.equal(await authenticatedName("https://new"), undefined);
});

test("a token is rejected as soon as a bound object is deleted or replaced", async () => {
  for (const [resource, namespace, name, binding] of [
    ["pods", "ns", "web", { pod: POD }],
    ["secrets", "ns", "key", { secret: { name: "key", uid: "s1" } }],
    ["nodes", undefined, "w1", { node: NODE }],
    ["serviceaccounts", "ns", "default", {}],
  ] as const) {
    const { make, store, send } = tokenFixture();
    const tokens = make();
    const { token } = await tokens.issue({ ...SPEC, ...binding });
    assert.equal(
      getUserName(await send(tokens, token)),
      "system:serviceaccount:ns:default",
      resource,
    );
    store.unseed(resource, name, namespace);
    assert.equal(await send(tokens, token), undefined, `${resource} is deleted`);
    store.seed(resource, { metadata: { name, namespace, uid: "new" } });
    assert.equal(await send(tokens, token), undefined, `${resource} is replaced`);
  }
});

test("a pod keeps its token for a minute after its grace period, and the node of a pod need not exist", async () => {
  const { make, store, send, clock } = tokenFixture();
  const tokens = make();
  const { token } = await tokens.issue({ ...SPEC, pod: POD, node: NODE });
  store.unseed("nodes", "w1");
  store.seed("pods", {
    metadata: { ...POD, namespace: "ns", deletionTimestamp: new Date(clock.now()).toISOString() },
  });
  clock.advance(59_000);
  assert.ok(await send(tokens, token));
  clock.advance(2_000);
  assert.equal(await send(tokens, token), undefined);
});

test("the user of a token has its ID, its pod and its node as extra fields", async () => {
  const { make, send } = tokenFixture();
  const tokens = make();
  const { token, id } = await tokens.issue({ ...SPEC, pod: POD, node: NODE });
  assert.deepEqual((await send(tokens, token))?.extra, {
    "authentication.kubernetes.io/credential-id": [`JTI=${id}`],
    "authentication.kubernetes.io/node-name": ["w1"],
    "authentication.kubernetes.io/node-uid": ["n1"],
    "authentication.kubernetes.io/pod-name": ["web"],
    "authentication.kubernetes.io/pod-uid": ["p1"],
  });
});

test("a stale token is accepted, annotated in the audit log and counted", async () => {
  const { make, send, clock, registry } = tokenFixture();
  const tokens = make();
  const { token } = await tokens.issue({
    ...SPEC,
    pod: POD,
    expirationSeconds: 100_000,
    warnAfterSeconds: 3607,
  });

  const counted = async () => {
    const values = await Promise.all(
      ["valid", "stale"].map((kind) =>
        registry.getSingleMetric(`serviceaccount_${kind}_tokens_total`)!.get(),
      ),
    );
    return values.map((metric) => metric.values[0]!.value);
  };

  const output: AuthenticationOutput = { annotations: {}, warnings: [] };
  clock.advance(3_607_000);
  assert.ok(await send(tokens, token, output));
  assert.deepEqual([output.annotations, await counted()], [{}, [1, 0]]);

  clock.advance(5_000);
  assert.ok(await send(tokens, token, output));
  const text = "subject: system:serviceaccount:ns:default, seconds after warning threshold: 5";
  assert.deepEqual(
    [output.annotations, await counted()],
    [{ "authentication.k8s.io/stale-token": text }, [1, 1]],
  );

  clock.advance(100_000_000);
  assert.equal(await send(tokens, token), undefined);
});
