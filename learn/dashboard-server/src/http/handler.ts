/** An HTML page. The browser runs no script in it. With a name, the browser saves it as a file of this name instead of showing it. */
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

/** Answers the query of a request. Text and HTML pages are sent as they are, and everything else as JSON. @throws UsageError, NotHere */
export type Answer = (query: URLSearchParams, body: unknown, rest: string) => Promise<unknown>;

/** What the page asked for doesn't exist. */
export class NotHere extends Error {
  override name = "NotHere";
}
