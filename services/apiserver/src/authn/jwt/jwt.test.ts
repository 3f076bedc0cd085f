import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLogger } from "@flotilla/base";
import { parseFlags } from "@flotilla/process";
import { FakeClock } from "@flotilla/testing";
import { AUTHENTICATION_FLAGS, authenticationSettings } from "../../flags/authentication.ts";
import { JwtAuthenticator } from "./create.ts";
import { startIssuer } from "./testing/issuer.ts";

const HEAD = "apiVersion: apiserver.config.k8s.io/v1\nkind: AuthenticationConfiguration\n";

function createAuthenticator(text: string, anonymous?: boolean) {
  const rejections: string[] = [];
  const log = {
    ...silentLogger,
    warn: (_: string, keys = {}) =>
      void rejections.push(String((keys as { error?: string }).error)),
  };
  const file = { path: "", text: HEAD + text };
  const tokens = new JwtAuthenticator(
    { clock: new FakeClock(Date.now()), log },
    { file, oidc: undefined, anonymous },
    ["https://own"],
  );
  return { tokens, rejections };
}

test("a token of a known issuer maps to a user by claims and expressions", async (t) => {
  const issuer = await startIssuer(t);
  const { tokens, rejections } = createAuthenticator(
    `jwt: ${JSON.stringify([
      {
        issuer: { url: issuer.url, certificateAuthority: issuer.ca, audiences: ["kubernetes"] },
        claimValidationRules: [
          { expression: "claims.?team.orValue('') != 'guests'", message: "guests stay outside" },
        ],
        claimMappings: {
          username: { expression: "claims.email_verified ? claims.email : claims.sub" },
          groups: { claim: "roles", prefix: "oidc:" },
          uid: { claim: "sub" },
          extra: [{ key: "example.com/team", valueExpression: "claims.?team.orValue('')" }],
        },
        userValidationRules: [
          { expression: "!user.username.startsWith('system:')", message: "reserved" },
        ],
      },
    ])}`,
  );
  const claims = {
    sub: "17",
    email: "ada@example.com",
    email_verified: true,
    roles: ["dev", "ops"],
    team: "blue",
  };
  const ada = {
    name: "ada@example.com",
    uid: "17",
    groups: ["oidc:dev", "oidc:ops"],
    extra: { "example.com/team": ["blue"] },
  };
  assert.deepEqual(await tokens.authenticate(await issuer.sign(claims)), ada);
  const stale = await issuer.sign({ ...claims, roles: "dev" });
  issuer.rotate();
  assert.deepEqual(
    await tokens.authenticate(await issuer.sign({ sub: "18", email_verified: false })),
    {
      name: "18",
      uid: "18",
      groups: [],
    },
  );
  assert.deepEqual(rejections, []);

  const refused = async (token: string) => [
    await tokens.authenticate(token),
    rejections.splice(0).join(),
  ];
  const firstError = async (more: object, until?: string) =>
    refused(await issuer.sign({ ...claims, ...more }, until));
  assert.match((await refused(stale)).join(), /^,failed to verify signature/);
  assert.deepEqual(await firstError({}, "-1s"), [undefined, "token is expired"]);
  assert.deepEqual(await firstError({ aud: ["other"] }), [
    undefined,
    'expected audience in ["kubernetes"] got ["other"]',
  ]);
  assert.match((await firstError({ team: "guests" })).join(), /failed: guests stay outside/);
  assert.match((await firstError({ email: "system:admin" })).join(), /failed: reserved/);
  assert.deepEqual(
    await firstError({ iss: "https://elsewhere" }),
    [undefined, ""],
    "another authenticator may know the issuer",
  );
  assert.deepEqual(await refused("no-jwt"), [undefined, ""]);
  const [header, body] = (await issuer.sign(claims)).split(".");
  const unsigned = `${Buffer.from(JSON.stringify({ alg: "none" })).toString("base64url")}.${body}.`;
  assert.match((await refused(unsigned)).join(), /unsupported algorithm/);
  assert.match((await refused(`${header}.${body}.AAAA`)).join(), /failed to verify signature/);
});

test("anonymous requests can be limited to some paths", () => {
  const { tokens } = createAuthenticator(
    "anonymous: {enabled: true, conditions: [{path: /livez}]}",
  );
  assert.deepEqual(
    ["/livez", "/livez/etcd", "/api"].map((path) => tokens.allowsAnonymous(path)),
    [true, false, false],
  );
  assert.equal(
    createAuthenticator("anonymous: {enabled: false}").tokens.allowsAnonymous("/livez"),
    false,
  );
  assert.equal(createAuthenticator("jwt: []", false).tokens.allowsAnonymous("/livez"), false);
  assert.throws(
    () => createAuthenticator("anonymous: {enabled: true}", true),
    /--anonymous-auth flag cannot be set when anonymous field is configured/,
  );
});

test("an invalid configuration is rejected, listing every invalid field", () => {
  const jwt = (issuer: string, mappings: string, more = "") =>
    `jwt: [{issuer: {audiences: [a], ${issuer}}, claimMappings: {${mappings}} ${more}}]`;
  const sub = 'username: {claim: sub, prefix: ""}';

  const cases: [string, RegExp][] = [
    ["jwts: []", /jwts: Forbidden: unknown field/],
    [
      jwt("url: http://a", sub),
      /jwt\[0\]\.issuer\.url: Invalid value: "http:\/\/a": URL scheme must be https/,
    ],
    [jwt("url: https://own", sub), /must not overlap with disallowed issuers/],
    [jwt("url: https://a", "username: {claim: sub}"), /username\.prefix: Required value/],
    [
      jwt("url: https://a", "username: {expression: claims.}"),
      /username\.expression: Invalid value: "claims\.": compilation failed/,
    ],
    [
      jwt("url: https://a", "username: {expression: claims.email}"),
      /claims\.email_verified must be used/,
    ],
    [
      jwt("url: https://a", `${sub}, extra: [{key: k8s.io/a, valueExpression: claims.a}]`),
      /are reserved for Kubernetes use/,
    ],
    [
      jwt("url: https://a", sub, ", userValidationRules: [{expression: user.username}]"),
      /must evaluate to bool/,
    ],
    [
      jwt("url: https://a, certificateAuthority: x", sub),
      /certificateAuthority: Invalid value: "<omitted>"/,
    ],
  ];

  for (const [text, message] of cases) {
    assert.throws(() => createAuthenticator(text), message, text);
  }
  createAuthenticator(
    jwt(
      "url: https://a",
      "username: {expression: 'claims.email_verified ? claims.email : claims.sub'}",
    ),
  );
});

test("the --oidc flags describe one issuer", async () => {
  const settings = (...flags: string[]) =>
    authenticationSettings(parseFlags(AUTHENTICATION_FLAGS, flags));
  assert.deepEqual(await settings(), { file: undefined, oidc: undefined, anonymous: undefined });
  const url = "https://a";
  const basic = [`--oidc-issuer-url=${url}`, "--oidc-client-id=c"];
  const usernames = async (...more: string[]) =>
    (await settings(...basic, ...more)).oidc!.document.jwt![0]!.claimMappings.username;
  assert.deepEqual(await usernames(), { claim: "sub", prefix: "https://a#" });
  assert.deepEqual(await usernames("--oidc-username-claim=email"), { claim: "email", prefix: "" });
  assert.deepEqual(await usernames("--oidc-username-prefix=-"), { claim: "sub", prefix: "" });
  await assert.rejects(settings("--oidc-groups-claim=g"), /must be specified together/);
  await assert.rejects(
    settings(`--authentication-config=${import.meta.filename}`, ...basic),
    /mutually exclusive/,
  );
  await assert.rejects(
    settings(...basic, "--oidc-signing-algs=HS256"),
    /unsupported signing alg: "HS256"/,
  );
});
