import { ConfigFileError } from "@flotilla/api/custom/config-file.ts";
import type { Clock, Logger } from "@flotilla/base";
import { FileReload } from "../../file-reload.ts";
import type { User } from "../../request/call.ts";
import { type AuthenticationDocument, parseAuthenticationDocument, WHAT } from "./document.ts";
import { getJson } from "./get-json.ts";
import { ALGORITHMS, type GetJson, Issuer } from "./issuer.ts";
import { type Claims, userMapper } from "./mapping.ts";
import { validateAuthentication } from "./validate.ts";

/** Flag settings for external JWT issuers and anonymous requests. */
export interface AuthenticationSettings {
  /** The file of --authentication-config. It is reloaded when it changes. */
  file: { path: string; text: string } | undefined;
  /** The --oidc flags, converted to the format of that file. */
  oidc: { document: AuthenticationDocument; algorithms: readonly string[] } | undefined;
  /** The value of --anonymous-auth. Undefined if the flag isn't set. */
  anonymous: boolean | undefined;
}

interface Provider {
  issuer: Issuer;
  getUser(claims: Claims): User;
}

/**
 * Authenticates tokens of OpenID Connect issuers, and decides which paths allow anonymous requests
 * (KEP-3331, KEP-4633).
 */
export class JwtAuthenticator {
  private readonly deps: { clock: Clock; log: Logger; getJson: GetJson };
  private readonly settings: AuthenticationSettings;
  private readonly ownIssuers: readonly string[];
  private readonly reload: FileReload | undefined;
  private providers: readonly Provider[] = [];
  private anonymous: AuthenticationDocument["anonymous"];

  /**
   * Creates an authenticator from the settings.
   * @throws ConfigFileError if the configuration is invalid
   */
  constructor(
    deps: { clock: Clock; log: Logger; getJson?: GetJson },
    settings: AuthenticationSettings,
    ownIssuers: readonly string[],
  ) {
    this.deps = { getJson, ...deps };
    this.settings = settings;
    this.ownIssuers = ownIssuers;
    const { file, oidc } = settings;
    this.use(file ? parseAuthenticationDocument(file.text) : (oidc?.document ?? {}));
    if (!file) return;
    this.reload = new FileReload(deps.clock, [file.path], [file.text], {
      use: ([text = ""]) => {
        this.use(parseAuthenticationDocument(text));
        deps.log.info("loaded new authentication config");
      },
      onError: (error) =>
        deps.log.error("failed to reload the authentication config, keeping the previous one", {
          error,
        }),
    });
  }

  start(): void {
    this.reload?.start();
  }

  stop(): void {
    this.reload?.stop();
  }

  /** Returns whether anonymous requests to this path are allowed. */
  allowsAnonymous(path: string): boolean {
    const { enabled, conditions = [] } = this.anonymous ?? {
      enabled: this.settings.anonymous ?? true,
    };
    return (
      enabled &&
      (conditions.length === 0 || conditions.some((condition) => condition.path === path))
    );
  }

  readonly authenticate = async (token: string): Promise<User | undefined> => {
    for (const { issuer, getUser } of this.providers) {
      if (!issuer.isNamedIn(token)) continue;
      try {
        return getUser(await issuer.verify(token));
      } catch (error) {
        this.deps.log.warn("unable to authenticate a token", { error: (error as Error).message });
      }
    }
    return undefined;
  };

  private use(document: AuthenticationDocument): void {
    const errors = validateAuthentication(document, this.ownIssuers);
    if (document.anonymous && this.settings.anonymous !== undefined) {
      errors.forbidden(
        "anonymous",
        "--anonymous-auth flag cannot be set when anonymous field is configured in authentication configuration file",
      );
    }
    if (!errors.empty) throw new ConfigFileError(WHAT, errors);
    const algorithms = this.settings.oidc?.algorithms ?? ALGORITHMS;
    this.providers = (document.jwt ?? []).map((one) => ({
      issuer: new Issuer(this.deps.clock, this.deps.getJson, one.issuer, algorithms),
      getUser: userMapper(one),
    }));
    this.anonymous = document.anonymous;
  }
}
