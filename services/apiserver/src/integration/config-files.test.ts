import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { eventually } from "@flotilla/testing";
import { startIssuer } from "../authn/jwt/testing/issuer.ts";
import { Caller } from "./caller.ts";
import { Harness } from "./harness.ts";

const POD_SECURITY = {
  apiVersion: "pod-security.admission.config.k8s.io/v1",
  kind: "PodSecurityConfiguration",
  defaults: { enforce: "baseline" },
};

function writeConfig(dir: string, kind: string, fields: object): string {
  const path = join(dir, `${kind}.json`);
  writeFileSync(
    path,
    JSON.stringify({ apiVersion: "apiserver.config.k8s.io/v1", kind, ...fields }),
  );
  return path;
}

test("the configuration files of a server take effect", async (t) => {
  const issuer = await startIssuer(t);
  const jwt = [
    {
      issuer: { url: issuer.url, certificateAuthority: issuer.ca, audiences: ["kubernetes"] },
      claimMappings: { username: { claim: "sub", prefix: "oidc:" } },
    },
  ];
  const plugins = [{ name: "PodSecurity", configuration: POD_SECURITY }];

  const harness = new Harness({
    flags: (dir) => [
      `--authentication-config=${writeConfig(dir, "AuthenticationConfiguration", { jwt })}`,
      `--admission-control-config-file=${writeConfig(dir, "AdmissionConfiguration", { plugins })}`,
      "--disable-admission-plugins=ServiceAccount",
    ],
  });
  t.after(() => harness.stop());
  await harness.start(1);

  await t.test("an OpenID Connect token authenticates its subject", async () => {
    const ada = new Caller(harness, { token: await issuer.sign({ sub: "ada" }) });
    const username = await eventually("the server has the issuer's keys", async () => {
      const { json } = await ada.post("/apis/authentication.k8s.io/v1/selfsubjectreviews", {});
      return json.status.userInfo?.username;
    });
    assert.equal(username, "oidc:ada");
  });

  await t.test(
    "a namespace without labels enforces the default Pod Security Standard",
    async () => {
      const { json } = await Caller.admin(harness).post("/api/v1/namespaces/default/pods", {
        metadata: { name: "host" },
        spec: { hostPID: true, containers: [{ name: "c", image: "i" }] },
      });
      assert.match(json.message, /violates PodSecurity "baseline:latest"/);
    },
  );
});
