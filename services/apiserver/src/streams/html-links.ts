/**
 * Rewrites a link in a proxied page, so that it also goes through the proxy
 * (apimachinery/pkg/util/proxy/transport.go).
 */
import { Transform, type TransformCallback } from "node:stream";

export type RewriteLink = (link: string) => string;

/** The attributes of HTML elements that contain URLs. */
const LINKS: Record<string, readonly string[]> = {
  a: ["href"],
  applet: ["codebase"],
  area: ["href"],
  audio: ["src"],
  base: ["href"],
  blockquote: ["cite"],
  body: ["background"],
  button: ["formaction"],
  command: ["icon"],
  del: ["cite"],
  embed: ["src"],
  form: ["action"],
  frame: ["longdesc", "src"],
  head: ["profile"],
  html: ["manifest"],
  iframe: ["longdesc", "src"],
  img: ["longdesc", "src", "usemap"],
  input: ["src", "usemap", "formaction"],
  ins: ["cite"],
  link: ["href"],
  object: ["classid", "codebase", "data", "usemap"],
  q: ["cite"],
  script: ["src"],
  source: ["src"],
  video: ["poster", "src"],
};
/** The content of these elements is plain text, even if it looks like tags. */
const RAW_TEXT = new Set(["script", "style", "textarea", "title"]);
/**
 * Limit for the text that is kept while waiting for the end of a tag. Longer tags are passed on
 * unchanged.
 */
const MAX_TAG_BYTES = 64 * 1024;

const TAG = /<([a-zA-Z][^\s/>]*)((?:"[^"]*"|'[^']*'|[^>"'])*)>/y;
const ATTRIBUTE = /([^\s=>"'/]+)(\s*=\s*)(?:"([^"]*)"|'([^']*)'|([^\s>"']+))/g;

/**
 * Returns a function that rewrites "/x" and "http://HOST/x" to "PREFIX/x". Relative links and those
 * to other hosts stay unchanged.
 */
export function linkRewriter(prefix: string, host: string): RewriteLink {
  return (link) => {
    const origin = [`http://${host}/`, `https://${host}/`].find((start) => link.startsWith(start));
    const path = origin ? link.slice(origin.length - 1) : link;
    if (!path.startsWith("/") || path.startsWith("//") || path.startsWith(`${prefix}/`)) {
      return link;
    }
    return prefix + path;
  };
}

/** A stream that rewrites the links of an HTML page. All other bytes stay unchanged. */
export class HtmlLinks extends Transform {
  private readonly rewrite: RewriteLink;
  /**
   * Text that can't be processed yet. It is decoded as latin1, so
   * that each character is one byte, whatever the page's encoding is.
   */
  private waiting = "";
  /**
   * The name of the element whose raw text is being read, or undefined outside of such elements.
   */
  private rawText: string | undefined;

  constructor(rewrite: RewriteLink) {
    super();
    this.rewrite = rewrite;
  }

  override _transform(chunk: Buffer, _encoding: string, done: TransformCallback): void {
    this.waiting += chunk.toString("latin1");
    done(null, this.rewritten({ all: false }));
  }

  override _flush(done: TransformCallback): void {
    done(null, this.rewritten({ all: true }));
  }

  /**
   * Returns the text that can be flushed now, with its links rewritten.
   * @param all whether the page is complete
   */
  private rewritten({ all }: { all: boolean }): Buffer {
    const text = this.waiting;
    let out = "";
    let at = 0;

    while (at < text.length) {
      const next =
        this.rawText === undefined ? text.indexOf("<", at) : indexOfEnd(text, this.rawText, at);
      if (next < 0) {
        // The end tag may be split between two chunks, so its possible beginning is kept.
        const keep =
          this.rawText === undefined || all
            ? text.length
            : Math.max(at, text.length - this.rawText.length - 2);
        out += text.slice(at, keep);
        at = keep;
        break;
      }

      out += text.slice(at, next);
      at = next;
      this.rawText = undefined;

      const end = this.markupEnd(text, at);
      if (end === undefined && !all && text.length - at < MAX_TAG_BYTES) break;
      out += end?.written ?? "<";
      at = end?.at ?? at + 1;
    }

    this.waiting = text.slice(at);
    return Buffer.from(out, "latin1");
  }

  /**
   * Returns the rewritten tag or comment that begins at `at`, and where it ends. Returns undefined
   * if its end hasn't arrived yet.
   */
  private markupEnd(text: string, at: number): { written: string; at: number } | undefined {
    if (text.startsWith("<!--", at)) {
      const end = text.indexOf("-->", at);
      return end < 0 ? undefined : { written: text.slice(at, end + 3), at: end + 3 };
    }
    // The tag's name may be in the next chunk.
    if (at + 1 === text.length) return undefined;
    if (!/[a-zA-Z!-]/.test(text.charAt(at + 1))) return { written: "<", at: at + 1 };
    if (text[at + 1] === "!") {
      return "<!--".startsWith(text.slice(at, at + 4)) ? undefined : { written: "<", at: at + 1 };
    }
    TAG.lastIndex = at;
    const [matched, name = "", attributes = ""] = TAG.exec(text) ?? [];
    if (matched === undefined) return undefined;
    const element = name.toLowerCase();
    if (RAW_TEXT.has(element)) this.rawText = element;
    const links = LINKS[element];
    return {
      written: links ? `<${name}${this.attributes(attributes, links)}>` : matched,
      at: at + matched.length,
    };
  }

  private attributes(text: string, links: readonly string[]): string {
    return text.replace(
      ATTRIBUTE,
      (matched, name: string, equals: string, double?: string, single?: string, bare = "") => {
        if (!links.includes(name.toLowerCase())) return matched;
        const quote = double !== undefined ? '"' : single !== undefined ? "'" : "";
        return `${name}${equals}${quote}${this.rewrite(double ?? single ?? bare)}${quote}`;
      },
    );
  }
}

function indexOfEnd(text: string, element: string, from: number): number {
  const end = new RegExp(`</${element}`, "gi");
  end.lastIndex = from;
  return end.exec(text)?.index ?? -1;
}
