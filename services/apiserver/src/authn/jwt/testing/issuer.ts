import { generateKeyPairSync, type KeyObject } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:https";
import type { TestContext } from "node:test";
import { createCa, issue } from "@flotilla/pki";
import { systemRandom } from "@flotilla/process";
import { SignJWT } from "jose";

/** Starts an OpenID issuer with one key, which `rotate` replaces. */
export async function startIssuer(t: TestContext) {
  const env = { nowMs: Date.now(), random: systemRandom };
  const signer = createCa("issuers", env);
  const { cert, key } = issue(
    signer,
    { subject: { commonName: "i" }, usages: ["server"], altNames: ["127.0.0.1"] },
    env,
  );

  let current: { privateKey: KeyObject; publicKey: KeyObject };
  let count = 0;
  const rotate = () => {
    current = generateKeyPairSync("ec", { namedCurve: "P-256" });
    count++;
  };
  rotate();

  const server = createServer({ cert, key }, (request, response) => {
    const keys = [
      { ...current.publicKey.export({ format: "jwk" }), kid: `k${count}`, alg: "ES256" },
    ];
    const documents: Record<string, object> = {
      "/.well-known/openid-configuration": { issuer: url, jwks_uri: `${url}/keys` },
      "/keys": { keys: [{ kty: "unknown" }, ...keys] },
    };
    response.end(JSON.stringify(documents[request.url!]));
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  t.after(() => server.close());
  const url = `https://127.0.0.1:${(server.address() as { port: number }).port}`;

  const sign = (claims: object, until = "1h") =>
    new SignJWT({ iss: url, aud: "kubernetes", ...claims })
      .setProtectedHeader({ alg: "ES256", kid: `k${count}` })
      .setExpirationTime(until)
      .sign(current.privateKey);
  return { url, ca: signer.cert, rotate, sign };
}
