import { ApiError, apiError, REASON_CODES, type Status, type StatusReason } from "@flotilla/api";
import { readJson } from "@flotilla/base";
import type { HttpResponse } from "@flotilla/client/rest/http-transport.ts";
import { query as formatQuery } from "@flotilla/client/rest/paths.ts";
import type { Connection, LocalRequest } from "../environment.ts";
import { ConnectionError } from "../errors.ts";
import type { Headers } from "./settings.ts";

export interface RequestOptions {
  readonly method?: "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
  readonly query?: Query;
  readonly body?: unknown;
  /** The type of the body. By default it is JSON. */
  readonly contentType?: string;
  readonly accept?: string;
  /** Cancels only this request. */
  readonly signal?: AbortSignal;
}

export type Query = Readonly<Record<string, string | number | boolean | undefined>>;

export interface ServerOptions {
  readonly address: string;
  /** Headers of every request, such as those for impersonation. */
  readonly headers: Readonly<Headers>;
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
  warn(text: string): void;
}

/** The REST client that commands use. */
export class Server {
  private readonly connection: Connection;
  private readonly options: ServerOptions;
  private readonly warned = new Set<string>();

  constructor(connection: Connection, options: ServerOptions) {
    this.connection = connection;
    this.options = options;
  }

  get address(): string {
    return this.options.address;
  }

  /**
   * Sends a request and parses the JSON response.
   * @throws ApiError
   */
  // biome-ignore lint/suspicious/noExplicitAny: holds values of different kinds; unknown would break the variance
  async request<T = any>(path: string, request: RequestOptions = {}): Promise<T> {
    return readJson<T>(await this.requestText(path, request));
  }

  /**
   * Sends a request and returns the response as text.
   * @throws ApiError
   */
  async requestText(path: string, request: RequestOptions = {}): Promise<string> {
    return readText(await this.open(path, request));
  }

  /**
   * Sends a request. The caller reads the response body.
   * @throws ApiError; ConnectionError
   */
  async open(
    path: string,
    {
      method = "GET",
      query = {},
      body,
      contentType,
      accept,
      signal: requestSignal,
    }: RequestOptions,
  ): Promise<HttpResponse> {
    const { headers, timeoutMs, signal } = this.options;
    const bytes =
      body === undefined
        ? undefined
        : new TextEncoder().encode(typeof body === "string" ? body : JSON.stringify(body));
    const response = await this.withConnectionErrors(() =>
      this.connection.request({
        method,
        path: path + formatQuery(query),
        headers: {
          accept: accept ?? "application/json",
          ...(bytes ? { "content-type": contentType ?? "application/json" } : {}),
          ...headers,
        },
        ...(bytes ? { body: bytes } : {}),
        timeoutMs,
        signal: requestSignal ? AbortSignal.any([signal, requestSignal]) : signal,
      }),
    );
    this.showWarnings(response.headers["warning"]);
    if (response.status >= 200 && response.status < 300) return response;
    throw failure(response.status, await readText(response), method, path);
  }

  /**
   * Sends another client's request with this user's credentials. Any status code is a response.
   * @throws ConnectionError
   */
  relay(request: LocalRequest): Promise<HttpResponse> {
    const { headers, timeoutMs, signal } = this.options;
    return this.withConnectionErrors(() =>
      this.connection.request({
        ...request,
        headers: { ...headers, ...request.headers },
        timeoutMs,
        signal: request.signal ? AbortSignal.any([signal, request.signal]) : signal,
      }),
    );
  }

  /**
   * Opens a WebSocket.
   * @throws ApiError; ConnectionError
   */
  upgrade(path: string, query: Query, protocols: readonly string[]) {
    const { connection, options } = this;
    return this.withConnectionErrors(async () => {
      if (!connection.upgrade) throw new Error("this terminal has no streams to containers");
      const more = formatQuery(query);
      return connection.upgrade(
        path + (path.includes("?") ? more.replace("?", "&") : more),
        { ...options.headers },
        protocols,
      );
    });
  }

  close(): void {
    this.connection.close();
  }

  private async withConnectionErrors<T>(send: () => Promise<T>): Promise<T> {
    try {
      return await send();
    } catch (error) {
      if (error instanceof ApiError) throw error;
      throw new ConnectionError(this.options.address, error as Error);
    }
  }

  /** Shows the warnings in a response's header. Each warning is shown only once per command. */
  private showWarnings(header: string | string[] | undefined): void {
    for (const line of [header ?? []].flat()) {
      for (const [, quoted = ""] of line.matchAll(/299 \S+ "((?:[^"\\]|\\.)*)"/g)) {
        const text = quoted.replace(/\\(.)/g, "$1");
        if (!this.warned.has(text)) this.options.warn(text);
        this.warned.add(text);
      }
    }
  }
}

async function readText({ body }: HttpResponse): Promise<string> {
  const decoder = new TextDecoder();
  let text = "";
  for await (const chunk of body) text += decoder.decode(chunk, { stream: true });
  return text + decoder.decode();
}

const VERBS: Record<string, string> = {
  GET: "get",
  POST: "post",
  PUT: "put",
  PATCH: "patch",
  DELETE: "delete",
};

/**
 * Converts an error response. Some paths respond with plain text, for which client-go generates the
 * message.
 */
function failure(code: number, text: string, method: string, path: string): ApiError {
  try {
    const status = readJson<Status>(text);
    if (status.kind === "Status") return new ApiError(status);
  } catch {
    // Not JSON: the error follows from the code.
  }
  const reason = (Object.entries(REASON_CODES).find(([, each]) => each === code)?.[0] ??
    "InternalError") as StatusReason;
  if (reason === "NotFound") {
    const [, resource = "", name = ""] =
      /^\/(?:api\/[^/]+|apis\/[^/]+\/[^/]+)(?:\/namespaces\/[^/]+(?=\/))?\/([^/]+)(?:\/([^/]+))?/.exec(
        path,
      ) ?? [];
    const group = /^\/apis\/([^/]+)\//.exec(path)?.[1];
    const what = [resource + (group ? `.${group}` : ""), name].filter(Boolean).join(" ");
    return apiError(
      "NotFound",
      `the server could not find the requested resource${resource ? ` (${VERBS[method]} ${what})` : ""}`,
    );
  }
  return apiError(reason, text.trim() || `the server responded with status ${code}`);
}
