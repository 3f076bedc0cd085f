import assert from "node:assert/strict";
import { createHash, generateKeyPairSync } from "node:crypto";
import { test } from "node:test";
import {
  apiError,
  ConfigMaps,
  Namespaces,
  type Secret,
  Secrets,
  type ServiceAccount,
  ServiceAccounts,
} from "@flotilla/api";
import { rfc3339 } from "@flotilla/base";
import { jwtVerify } from "jose";
import { startNamespaceController } from "../namespace/controller.ts";
import { startControllers } from "../testing/controllers.ts";
import { startServiceAccountController } from "./default-account.ts";
import { startRootCaPublisher } from "./root-ca.ts";
import { startTokenCleaner } from "./token-cleaner.ts";
import { startServiceAccountTokenController } from "./token-controller.ts";

const { privateKey, publicKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
const serviceAccountKeyPem = privateKey.export({ type: "pkcs8", format: "pem" }).toString();

test("a namespace gets its default account and the CA certificate, and gets them again if they are deleted", async () => {
  const c = startControllers([startServiceAccountController, startRootCaPublisher], {
    rootCaPem: "CA",
  });
  c.api.seed(Namespaces, { metadata: { name: "ns" } });
  await c.run();
  assert.deepEqual(
    [c.api.all(ServiceAccounts)[0]!.metadata.name, c.api.all(ConfigMaps)[0]!.data],
    ["default", { "ca.crt": "CA" }],
  );
  await c.api.delete(ServiceAccounts, "default", { namespace: "ns" });
  await c.api.delete(ConfigMaps, "kube-root-ca.crt", { namespace: "ns" });
  await c.run();
  assert.deepEqual([c.api.all(ServiceAccounts).length, c.api.all(ConfigMaps).length], [1, 1]);
  c.stop.abort();
});

test("the published CA certificate gets its description back", async () => {
  const c = startControllers([startRootCaPublisher], { rootCaPem: "CA" });
  c.api.seed(Namespaces, { metadata: { name: "ns" } });
  c.api.seed(ConfigMaps, {
    metadata: { name: "kube-root-ca.crt", namespace: "ns", annotations: { a: "b" } },
    data: { "ca.crt": "CA" },
  });
  await c.run();
  assert.deepEqual(Object.keys(c.api.all(ConfigMaps)[0]!.metadata.annotations!).sort(), [
    "a",
    "kubernetes.io/description",
  ]);
  c.stop.abort();
});

test("a token secret gets the cluster's current CA certificate, and a token if its own is empty", async () => {
  const c = startControllers([startServiceAccountTokenController], {
    rootCaPem: "CA",
    serviceAccountKeyPem,
  });
  const [account] = c.api.seed(ServiceAccounts, { metadata: { name: "bot", namespace: "ns" } });
  const annotations = {
    "kubernetes.io/service-account.name": "bot",
    "kubernetes.io/service-account.uid": account!.metadata.uid!,
  };
  const secret = (name: string, token: string): Secret => ({
    metadata: { name, namespace: "ns", annotations },
    type: "kubernetes.io/service-account-token",
    data: { "ca.crt": btoa("earlier"), namespace: btoa("ns"), token },
  });
  c.api.seed(Secrets, secret("a", btoa("kept")), secret("b", ""));
  await c.run();
  const [a, b] = c.api.all(Secrets).map(({ data }) => data!);
  assert.deepEqual([a!["ca.crt"], a!["token"]], [btoa("CA"), btoa("kept")]);
  assert.ok(b!["token"]);
  c.stop.abort();
});

test("token secrets are filled, and deleted together with their account", async () => {
  const c = startControllers([startServiceAccountTokenController], {
    rootCaPem: "CA",
    serviceAccountKeyPem,
  });
  c.api.seed(ServiceAccounts, {
    metadata: { name: "bot", namespace: "ns", uid: "u1" },
  } as ServiceAccount);
  const metadata = {
    name: "bot-token",
    namespace: "ns",
    annotations: { "kubernetes.io/service-account.name": "bot" },
  };
  c.api.seed(Secrets, { metadata, type: "kubernetes.io/service-account-token" } as Secret);
  await c.run();

  const token = Buffer.from(c.api.all(Secrets)[0]!.data!["token"]!, "base64").toString();
  const { payload, protectedHeader } = await jwtVerify(token, publicKey);
  const id = createHash("sha256")
    .update(publicKey.export({ type: "spki", format: "der" }))
    .digest("base64url");
  assert.equal(
    protectedHeader.kid,
    id,
    "the key has the ID under which the API server publishes it",
  );
  assert.deepEqual(
    [payload.sub, payload.iss],
    ["system:serviceaccount:ns:bot", "kubernetes/serviceaccount"],
  );

  await c.api.delete(ServiceAccounts, "bot", { namespace: "ns" });
  await c.run();
  assert.deepEqual(c.api.all(Secrets), []);
  c.stop.abort();
});

test("an account no longer lists a token secret that was deleted, but other deleted secrets stay in its list", async () => {
  const c = startControllers([startServiceAccountTokenController], { serviceAccountKeyPem });
  c.api.seed(ServiceAccounts, {
    metadata: { name: "bot", namespace: "ns" },
    secrets: [{ name: "token" }, { name: "other" }],
  });
  const annotations = { "kubernetes.io/service-account.name": "bot" };
  const secret = (name: string, type: string): Secret => ({
    metadata: { name, namespace: "ns", annotations },
    type,
  });
  c.api.seed(
    Secrets,
    secret("token", "kubernetes.io/service-account-token"),
    secret("other", "Opaque"),
  );
  await c.run();
  for (const name of ["token", "other"]) await c.api.delete(Secrets, name, { namespace: "ns" });
  await c.run();
  assert.deepEqual(c.api.all(ServiceAccounts)[0]!.secrets, [{ name: "other" }]);
  c.stop.abort();
});

test("a token secret stays if its account was created again and the controller still knows the earlier one", async () => {
  const c = startControllers([startServiceAccountTokenController], { serviceAccountKeyPem });
  const account: ServiceAccount = { metadata: { name: "bot", namespace: "ns" } };
  c.api.seed(ServiceAccounts, account);
  await c.run();
  c.api.react("watch", "serviceaccounts", () => {
    throw apiError("ServiceUnavailable", "not now");
  });
  c.api.disconnectWatches();
  await c.api.delete(ServiceAccounts, "bot", { namespace: "ns" });
  const [{ metadata } = account] = c.api.seed(ServiceAccounts, account);
  const annotations = {
    "kubernetes.io/service-account.name": "bot",
    "kubernetes.io/service-account.uid": metadata.uid!,
  };
  c.api.seed<Secret>(Secrets, {
    metadata: { name: "t", namespace: "ns", annotations },
    type: "kubernetes.io/service-account-token",
  });
  await c.run(5_000);
  assert.ok(c.api.all(Secrets)[0]?.data?.["token"]);
  c.stop.abort();
});

test("bootstrap tokens are deleted when they expire", async () => {
  const c = startControllers([startTokenCleaner]);

  const token = (name: string, expiration?: number): Secret => {
    const data: Record<string, string> =
      expiration === undefined
        ? {}
        : { expiration: Buffer.from(rfc3339(c.clock.now() + expiration)).toString("base64") };
    return {
      metadata: { name, namespace: "kube-system" },
      type: "bootstrap.kubernetes.io/token",
      data,
    };
  };

  c.api.seed(Secrets, token("short", 60_000), token("long", 40 * 86_400_000), token("ever"));
  await c.run(59_000);
  assert.equal(c.api.all(Secrets).length, 3);

  await c.run(2_000);
  assert.deepEqual(
    c.api.all(Secrets).map((s) => s.metadata.name),
    ["long", "ever"],
  );

  await c.run(41 * 86_400_000);
  assert.deepEqual(
    c.api.all(Secrets).map((s) => s.metadata.name),
    ["ever"],
  );
  c.stop.abort();
});

test("a bootstrap token whose expiration can't be read is deleted", async () => {
  const c = startControllers([startTokenCleaner]);
  const metadata = { name: "odd", namespace: "kube-system" };
  c.api.seed<Secret>(Secrets, {
    metadata,
    type: "bootstrap.kubernetes.io/token",
    data: { expiration: btoa("soon") },
  });
  await c.run();
  assert.deepEqual(c.api.all(Secrets), []);
  c.stop.abort();
});

test("the expiration of a bootstrap token needs a time of day and a zone", async () => {
  const c = startControllers([startTokenCleaner]);
  const expirations = {
    day: "2999-01-01",
    local: "2999-01-01T00:00:00",
    whole: "2999-01-01T00:00:00.5+02:00",
  };
  for (const [name, text] of Object.entries(expirations)) {
    const metadata = { name, namespace: "kube-system" };
    c.api.seed<Secret>(Secrets, {
      metadata,
      type: "bootstrap.kubernetes.io/token",
      data: { expiration: btoa(text) },
    });
  }
  await c.run();
  assert.deepEqual(
    c.api.all(Secrets).map((s) => s.metadata.name),
    ["whole"],
  );
  c.stop.abort();
});

test("a deleted namespace is emptied before it disappears, and its conditions tell what blocks it", async () => {
  const c = startControllers([startNamespaceController]);
  const deletionTimestamp = "2025-01-01T00:00:00Z";
  c.api.seed(Namespaces, {
    metadata: { name: "ns", deletionTimestamp },
    spec: { finalizers: ["kubernetes"] },
  });
  c.api.seed(
    ConfigMaps,
    { metadata: { name: "a", namespace: "ns" } },
    { metadata: { name: "held", namespace: "ns", finalizers: ["x/y"] } },
  );
  c.api.seed(ConfigMaps, { metadata: { name: "elsewhere", namespace: "other" } });
  await c.run(4_000);
  assert.equal(c.api.all(ConfigMaps).length, 3, "upstream waits five seconds");
  await c.run(2_000);

  const condition = (type: string) =>
    c.api.all(Namespaces)[0]!.status!.conditions!.find((x) => x.type === type)!;
  assert.equal(
    condition("NamespaceContentRemaining").message,
    "Some resources are remaining: configmaps. has 1 resource instances",
  );
  assert.equal(
    condition("NamespaceFinalizersRemaining").message,
    "Some content in the namespace has finalizers remaining: x/y in 1 resource instances",
  );

  await c.api.patch(
    ConfigMaps,
    "held",
    { type: "merge", body: { metadata: { finalizers: null } } },
    { namespace: "ns" },
  );
  await c.run(8_000);
  assert.deepEqual(c.api.all(Namespaces), [], "its last finalizer was removed");
  assert.deepEqual(
    c.api.all(ConfigMaps).map((m) => m.metadata.name),
    ["elsewhere"],
  );
  c.stop.abort();
});
