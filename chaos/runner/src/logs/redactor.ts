import { isRecord } from "./spec-fields.ts";

const REDACTED = "[redacted]";
/**
 * The minimum length of a value to redact. Shorter values, such as "1" or "on", would garble every
 * line.
 */
const MIN_LENGTH = 4;
/** Values below this length are only replaced as whole words. */
const DISTINCTIVE_LENGTH = 8;
const MAX_LENGTH = 4096;
const SECRET_NAME = /pass(word|wd|phrase)?$|secret|token|api[-_]?key|authorization|cookie/i;

const LOGIN_FIELD = /(\w{1,64})"?\s?[=:]\s?"?([^"&\s,}]+)/g;

interface Rule {
  text: string;
  replacement: string;
  isWholeWord: boolean;
}

const isAlphanumeric = (character = ""): boolean => /[A-Za-z0-9]/.test(character);

/** Removes credentials and the host's paths from text that will be in a report. */
export class Redactor {
  private readonly rules = new Map<string, Rule>();
  private readonly publicNames = new Set<string>();
  /**
   * The rules by their first characters, the longest first. A regular expression would be too large
   * for a namespace full of keys.
   */
  private index: Map<string, Rule[]> | undefined;

  /**
   * Hides a value, also in base64, in a URL and in JSON. Of one with several lines, each is hidden,
   * since logs are split into lines.
   */
  addSecret(value: string): void {
    const lines = value.split("\n").map((line) => line.trim());
    const base64 = Buffer.from(value).toString("base64");
    for (const line of lines.filter(
      ({ length }) =>
        length >= (lines.filter(Boolean).length > 1 ? DISTINCTIVE_LENGTH : MIN_LENGTH),
    )) {
      for (const form of [
        line,
        encodeURIComponent(line.toWellFormed()),
        JSON.stringify(line).slice(1, -1),
        base64,
      ]) {
        this.add({
          text: form.slice(0, MAX_LENGTH),
          replacement: REDACTED,
          isWholeWord: form.length < DISTINCTIVE_LENGTH,
        });
      }
    }
  }

  /**
   * Hides the credentials that are written in an experiment itself: in fields, headers and
   * variables with telling names, and in URLs.
   */
  addSecretsFrom(value: unknown, name = ""): void {
    const isLoginText = name === "body" || name === "path";
    if (typeof value === "string") {
      // The body or the query of a login has the fields of a form or of JSON.
      for (const [, key = "", field = ""] of isLoginText ? value.matchAll(LOGIN_FIELD) : []) {
        if (SECRET_NAME.test(key)) this.addSecret(field);
      }
      const literal = SECRET_NAME.test(name)
        ? value.replace(/^(Bearer|Basic) /, "")
        : /:\/\/[^\s/:@]*:([^\s/@]+)@/.exec(value)?.[1];
      if (literal && !/^\$\(\w+\)$/.test(literal)) this.addSecret(literal);
    } else if (isRecord(value)) {
      for (const [key, child] of Object.entries(value)) {
        // `secretName` and the like only refer to a Secret.
        if (!/(Name|Ref)$/.test(key)) {
          this.addSecretsFrom(child, key === "value" ? String(value["name"]) : key);
        }
      }
    }
  }

  /** Shortens the paths in a directory of the host. */
  addDirectory(path: string | undefined, replacement: string): void {
    if (path) this.add({ text: `${path}/`, replacement: `${replacement}/`, isWholeWord: true });
  }

  /**
   * Declares a name that reports show anyway. If there is a pod postgres-0, the value "postgres"
   * can't be kept secret, and hiding it would give it away.
   */
  addPublicName(name: string): void {
    this.publicNames.add(`-${name}-`);
    this.index = undefined;
  }

  readonly redact = (text: string): string => {
    this.index ??= this.buildIndex();
    let redacted = "";
    let copied = 0;
    for (let at = 0; at < text.length; at = Math.max(at + 1, copied)) {
      const rule = this.index
        .get(text.slice(at, at + MIN_LENGTH))
        ?.find((each) => matches(each, text, at));
      if (!rule) continue;
      redacted += text.slice(copied, at) + rule.replacement;
      copied = at + rule.text.length;
    }
    return redacted + text.slice(copied);
  };

  private add(rule: Rule): void {
    if (rule.text.length < MIN_LENGTH) return;
    this.rules.set(rule.text, rule);
    this.index = undefined;
  }

  private buildIndex(): Map<string, Rule[]> {
    const names = [...this.publicNames].join(" ");
    const rules = [...this.rules.values()].filter(({ text }) => !names.includes(`-${text}-`));
    return Map.groupBy(
      rules.sort((a, b) => b.text.length - a.text.length),
      ({ text }) => text.slice(0, MIN_LENGTH),
    );
  }
}

function matches(rule: Rule, text: string, at: number): boolean {
  if (!text.startsWith(rule.text, at)) return false;
  const continuesWord =
    isAlphanumeric(text[at - 1]) ||
    (isAlphanumeric(rule.text.at(-1)) && isAlphanumeric(text[at + rule.text.length]));
  return !(rule.isWholeWord && continuesWord);
}
