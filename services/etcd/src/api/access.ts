import type { TLSSocket } from "node:tls";
import type { Clock } from "@flotilla/base";
import type { Headers, Session } from "@flotilla/rpc/transport";
import { Authorizer } from "../auth/authorize.ts";
import { JwtTokens } from "../auth/jwt.ts";
import type { Passwords } from "../auth/passwords.ts";
import { type SimpleTokens, tokenIndex } from "../auth/simple-tokens.ts";
import { ANONYMOUS, type AuthInfo } from "../auth/types.ts";
import { rpcError, toRpcError } from "../errors.ts";
import type { StateMachine } from "../node/state-machine.ts";

export interface AccessOptions {
  readonly stateMachine: StateMachine;
  readonly clock: Clock;
  readonly tokens: SimpleTokens | JwtTokens;
  readonly passwords: Passwords;
  /**
   * With `--client-cert-auth`, a client that sends no token is the user that its certificate names.
   */
  readonly certAuth: boolean;
}

/** The subset of a call that `Access` needs. */
export interface Caller {
  readonly headers: Headers;
  readonly session: Session | undefined;
  /** True if the client has canceled the call or disconnected. */
  readonly canceled: boolean;
  fail(error: unknown): void;
}

const POLL_MS = 10;
/**
 * How long to wait for a token that another member issued and whose log entry has not been applied
 * here yet.
 */
const CATCH_UP_MS = 2000;

/** Authenticates and authorizes calls. Costs almost nothing while authentication is disabled. */
export class Access {
  readonly options: AccessOptions;
  private readonly certificateNames = new WeakMap<Session, string>();

  constructor(options: AccessOptions) {
    this.options = options;
  }

  /**
   * Runs `action` for the caller, synchronously if the user is known already. An error that
   * `action` throws fails the call.
   */
  run(call: Caller, action: (authInfo: AuthInfo) => void): void {
    const { stateMachine, tokens, certAuth } = this.options;
    const token = call.headers["token"] ?? call.headers["authorization"];
    if (!stateMachine.auth.enabled) {
      // Another member may have issued the token just after authentication was enabled, which this
      // member doesn't know yet. If it ignored the token, the write would reach the log without a
      // user, and fail there.
      if (token !== undefined && this.isAhead(token)) {
        return this.retryLater(call, token, action, 0);
      }
      return action(ANONYMOUS);
    }
    if (token === undefined) return action(certAuth ? this.byCertificate(call.session) : ANONYMOUS);
    if (tokens instanceof JwtTokens) return this.runWithJwt(call, tokens, token, action);
    const authInfo = tokens.verify(token, stateMachine.auth.revision);
    if (authInfo) return action(authInfo);
    if (this.isAhead(token)) return this.retryLater(call, token, action, 0);
    throw rpcError("invalidAuthToken");
  }

  /** Resolves to the caller's identity. This is the promise form of `run`. */
  identify(call: Caller): Promise<AuthInfo> {
    return new Promise((resolve) => this.run(call, resolve));
  }

  /**
   * Returns an authorizer for the current permissions, or undefined while authentication is
   * disabled.
   */
  authorizer(authInfo: AuthInfo): Authorizer | undefined {
    const { stateMachine } = this.options;
    return stateMachine.auth.enabled
      ? new Authorizer(stateMachine.auth, stateMachine.lessor, authInfo)
      : undefined;
  }

  private runWithJwt(
    call: Caller,
    tokens: JwtTokens,
    token: string,
    action: (authInfo: AuthInfo) => void,
  ): void {
    const cached = tokens.cached(token);
    if (cached) return action(cached);
    tokens
      .verify(token)
      .then((authInfo) => {
        if (!authInfo) throw rpcError("invalidAuthToken");
        // Nothing would clean up the watch or lock of a call that has closed in the meantime.
        if (!call.canceled) action(authInfo);
      })
      .catch((error) => call.fail(toRpcError(error)));
  }

  /**
   * Returns whether the log entry that issued the token has not been applied here yet. JSON Web
   * Tokens have no such entry.
   */
  private isAhead(token: string): boolean {
    const { stateMachine, tokens } = this.options;
    return !(tokens instanceof JwtTokens) && tokenIndex(token) > stateMachine.applied;
  }

  /**
   * Retries shortly, because another member issued the token and its log entry has not been applied
   * here yet.
   */
  private retryLater(
    call: Caller,
    token: string,
    action: (authInfo: AuthInfo) => void,
    waitedMs: number,
  ): void {
    const { stateMachine, clock } = this.options;
    clock.setTimeout(() => {
      if (call.canceled) return;
      try {
        if (!this.isAhead(token)) return this.run(call, action);
        if (waitedMs < CATCH_UP_MS) return this.retryLater(call, token, action, waitedMs + POLL_MS);
        // Without authentication, tokens don't matter: this one may come from before a restore.
        if (!stateMachine.auth.enabled) return action(ANONYMOUS);
        throw rpcError("invalidAuthToken");
      } catch (error) {
        call.fail(toRpcError(error));
      }
    }, POLL_MS);
  }

  /** Returns the user whose name is the common name of the verified client certificate. */
  private byCertificate(session: Session | undefined): AuthInfo {
    if (!session) return ANONYMOUS;
    let user = this.certificateNames.get(session);
    if (user === undefined) {
      const socket = session.socket as TLSSocket;
      const { CN } = socket.authorized ? socket.getPeerCertificate().subject : { CN: "" };
      user = (Array.isArray(CN) ? CN[0] : CN) ?? "";
      this.certificateNames.set(session, user);
    }
    return user === "" ? ANONYMOUS : { user, revision: this.options.stateMachine.auth.revision };
  }
}
