import { readConfigFile } from "@flotilla/api/custom/config-file.ts";
import { list, object } from "@flotilla/api/custom/schema-parts.ts";

export interface ClaimOrExpression {
  claim?: string;
  expression?: string;
}

export interface PrefixedClaimOrExpression extends ClaimOrExpression {
  prefix?: string;
}

/** Configures a trusted issuer, and how its claims map to users. */
export interface JwtDocument {
  issuer: {
    url: string;
    /** The address of the issuer's discovery document, if that isn't below `url`. */
    discoveryURL?: string;
    /** The issuer's CA certificates in PEM. Defaults to the system's root CAs. */
    certificateAuthority?: string;
    audiences: string[];
    audienceMatchPolicy?: string;
  };
  claimValidationRules?: {
    claim?: string;
    requiredValue?: string;
    expression?: string;
    message?: string;
  }[];
  claimMappings: {
    username: PrefixedClaimOrExpression;
    groups?: PrefixedClaimOrExpression;
    uid?: ClaimOrExpression;
    extra?: { key: string; valueExpression: string }[];
  };
  userValidationRules?: { expression: string; message?: string }[];
}

/**
 * The file of `--authentication-config` (AuthenticationConfiguration in apiserver.config.k8s.io,
 * KEP-3331).
 */
export interface AuthenticationDocument {
  jwt?: JwtDocument[];
  /** Anonymous authentication. Without conditions, it applies to all paths. */
  anonymous?: { enabled: boolean; conditions?: { path: string }[] };
}

const text = { type: "string" };

const jwt = object(
  {
    issuer: object(
      {
        url: text,
        discoveryURL: text,
        certificateAuthority: text,
        audiences: list(text),
        audienceMatchPolicy: text,
      },
      ["url", "audiences"],
    ),
    claimValidationRules: list(
      object({ claim: text, requiredValue: text, expression: text, message: text }),
    ),
    claimMappings: object(
      {
        username: object({ claim: text, prefix: text, expression: text }),
        groups: object({ claim: text, prefix: text, expression: text }),
        uid: object({ claim: text, expression: text }),
        extra: list(object({ key: text, valueExpression: text }, ["key", "valueExpression"])),
      },
      ["username"],
    ),
    userValidationRules: list(object({ expression: text, message: text }, ["expression"])),
  },
  ["issuer", "claimMappings"],
);

const SCHEMA = object(
  {
    apiVersion: {
      ...text,
      enum: ["v1", "v1beta1", "v1alpha1"].map((version) => `apiserver.config.k8s.io/${version}`),
    },
    kind: { ...text, enum: ["AuthenticationConfiguration"] },
    jwt: { ...list(jwt), maxItems: 64 },
    anonymous: object(
      { enabled: { type: "boolean" }, conditions: list(object({ path: text }, ["path"])) },
      ["enabled"],
    ),
  },
  ["apiVersion", "kind"],
);

export const WHAT = "the authentication configuration";

/**
 * Parses an AuthenticationConfiguration.
 * @throws ConfigFileError that names every field that is unknown or has a wrong type
 */
export const parseAuthenticationDocument = (file: string): AuthenticationDocument =>
  readConfigFile(file, SCHEMA, WHAT);
