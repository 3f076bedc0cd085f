/**
 * An HTML response in which scripts are blocked. With a name, the browser downloads it as a file.
 */
export class HtmlPage {
  readonly html: string;
  readonly name: string | undefined;

  constructor(html: string, name?: string) {
    this.html = html;
    this.name = name;
  }

  headers(): Record<string, string> {
    return {
      "content-type": "text/html; charset=utf-8",
      "content-security-policy":
        "default-src 'none'; style-src 'unsafe-inline'; img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
      ...(this.name && { "content-disposition": `attachment; filename="${this.name}"` }),
    };
  }
}

/**
 * Handles a request. Strings and HtmlPages are sent as they are, and everything else as JSON.
 * @throws UsageError, NotFoundError
 */
export type RouteHandler = (
  query: URLSearchParams,
  body: unknown,
  rest: string,
) => Promise<unknown>;

/** Thrown when the requested resource doesn't exist (404). */
export class NotFoundError extends Error {
  override name = "NotFoundError";
}
