import type { Secret } from "@flotilla/api";
import type { BaseDeps } from "@flotilla/process";
import type { Registry } from "prom-client";
import type { EtcdStore } from "../storage/etcd-store.ts";
import { rejectionLog } from "../tls/rejection-log.ts";
import { type Authenticator, createAuthenticator, forAudiences } from "./authenticator.ts";
import { bootstrapTokenAuthenticator } from "./bootstrap-token.ts";
import { type AuthenticationSettings, JwtAuthenticator } from "./jwt/create.ts";
import type { RequestHeaderConfig } from "./request-header.ts";
import { TokenMetrics } from "./service-account/metrics.ts";
import { type ServiceAccountKeys, ServiceAccountTokens } from "./service-account/tokens.ts";
import { tokenFileAuthenticator } from "./token-file.ts";

export interface AuthenticationConfig {
  /** Text of the file of --token-auth-file. */
  tokenFile: string | undefined;
  bootstrapTokens: boolean;
  authentication: AuthenticationSettings;
  serviceAccounts: ServiceAccountKeys;
  aggregation: { requestHeader: RequestHeaderConfig };
}

export interface Authentication {
  readonly authenticator: Authenticator;
  /** Issues the tokens of service accounts. */
  readonly tokens: ServiceAccountTokens;
  /** Starts reloading the configuration whenever its file changes. */
  start(): void;
  stop(): void;
}

/**
 * Creates the authenticator chain from all token authenticators that the flags enable.
 * @param legacyTokens is notified whenever a client uses a Secret-based token
 */
export function createAuthentication(
  deps: BaseDeps,
  config: AuthenticationConfig,
  {
    store,
    metrics,
    legacyTokens,
  }: { store: EtcdStore; metrics: Registry; legacyTokens: { note(secret: Secret): void } },
): Authentication {
  const { clock, random } = deps;

  const { audiences, issuers } = config.serviceAccounts;
  const used = (secret: Secret) => legacyTokens.note(secret);
  const tokens = new ServiceAccountTokens(
    { store, clock, random, metrics: new TokenMetrics(metrics), used },
    config.serviceAccounts,
  );
  const jwtAuthenticator = new JwtAuthenticator(deps, config.authentication, issuers);

  const authenticator = createAuthenticator(
    [
      ...(config.tokenFile === undefined
        ? []
        : [forAudiences(tokenFileAuthenticator(config.tokenFile), audiences)]),
      tokens.authenticate,
      ...(config.bootstrapTokens
        ? [forAudiences(bootstrapTokenAuthenticator(store, clock), audiences)]
        : []),
      forAudiences(jwtAuthenticator.authenticate, audiences),
    ],
    {
      clock,
      logRejection: rejectionLog(clock, deps.log),
      allowsAnonymous: (path) => jwtAuthenticator.allowsAnonymous(path),
      audiences,
      frontProxies: config.aggregation.requestHeader.allowedNames,
    },
  );

  return {
    authenticator,
    tokens,
    start: () => jwtAuthenticator.start(),
    stop: () => jwtAuthenticator.stop(),
  };
}
