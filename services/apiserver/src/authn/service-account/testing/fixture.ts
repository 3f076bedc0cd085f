import { generateKeyPairSync, sign } from "node:crypto";
import { seededRandom } from "@flotilla/base";
import { FakeClock } from "@flotilla/testing";
import { Registry } from "prom-client";
import type { User } from "../../../request/call.ts";
import { MemoryStore } from "../../../storage/testing/memory-store.ts";
import type { AuthenticationOutput } from "../../authenticator.ts";
import { TokenMetrics } from "../metrics.ts";
import { ServiceAccountTokens } from "../tokens.ts";

const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });

/**
 * Creates a store with a service account, a pod, a Secret and a node, and issuers of tokens that
 * all have the same key.
 */
export function tokenFixture() {
  const clock = new FakeClock();
  const registry = new Registry();
  const store = new MemoryStore()
    .seed("serviceaccounts", { metadata: { name: "default", namespace: "ns", uid: "a1" } })
    .seed("pods", { metadata: { name: "web", namespace: "ns", uid: "p1" } })
    .seed("secrets", { metadata: { name: "key", namespace: "ns", uid: "s1" } })
    .seed("nodes", { metadata: { name: "w1", uid: "n1" } });
  const used: string[] = [];

  const deps = {
    store,
    clock,
    random: seededRandom(1),
    metrics: new TokenMetrics(registry),
    used: ({ metadata }: { metadata: { name?: string } }) => void used.push(metadata.name!),
  };

  return {
    clock,
    store,
    registry,
    used,
    make: (...issuers: string[]) =>
      new ServiceAccountTokens(deps, {
        verify: [],
        sign: privateKey.export({ type: "pkcs8", format: "pem" }) as string,
        issuers: issuers.length > 0 ? issuers : ["https://api"],
        audiences: ["api"],
      }),
    async send(
      tokens: ServiceAccountTokens,
      token: string,
      output: AuthenticationOutput = { annotations: {}, warnings: [] },
    ): Promise<User | undefined> {
      return (await tokens.authenticate(token, ["api"], output))?.user;
    },
  };
}

/** Returns a token with these claims, as the controller manager writes it into Secrets. */
export function signToken(claims: object): string {
  const part = (value: object) => Buffer.from(JSON.stringify(value)).toString("base64url");
  const text = `${part({ alg: "ES256" })}.${part(claims)}`;
  return `${text}.${sign("sha256", Buffer.from(text), { key: privateKey, dsaEncoding: "ieee-p1363" }).toString("base64url")}`;
}
