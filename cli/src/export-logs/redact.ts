import type { Secret } from "@flotilla/api";

const REDACTED = "[redacted]";

/**
 * The minimum length of a value to redact. Shorter values, such as "true" or "admin", also occur in
 * ordinary log lines.
 */
const MIN_SECRET_LENGTH = 6;
/**
 * The maximum length of a value to redact in full. Longer values are whole files, which are
 * redacted by their beginning and by `PATTERNS`.
 */
const MAX_SECRET_LENGTH = 4096;

/** The usual forms of credentials. The first group, if there is one, is kept. */
const PATTERNS: readonly RegExp[] = [
  // The kubelet quotes the command and the output of a failed hook, which come from the user's
  // container.
  /(Exec lifecycle hook ).*/g,
  // A PEM key. Each line may have the prefix of a log format.
  /(-----BEGIN [A-Z ]{0,20}PRIVATE KEY-----)[\s\S]{0,20000}?(?=-----END |$)/g,
  // The user and password in a URL, such as a proxy's.
  /(:\/\/)[^\s/"]{1,512}(?=@)/g,
  /\b((?:Bearer|Basic) )[\w.~+/=-]{16,}/g,
  // A JSON Web Token, and a bootstrap token.
  /(?<![\w-])()eyJ[\w-]+\.[\w-]+\.[\w-]*/g,
  /\b([a-z0-9]{6}\.)[a-z0-9]{16}\b/g,
  // A flag, a query parameter or a JSON field whose name suggests a credential.
  /((?:token|password|secret)(?:=|\\?": ?\\?"))[^\s"\\&,]+/gi,
  // Base64 of 48 bytes or more, as in kubeconfigs and in the lines of a key. Hexadecimal IDs have
  // no upper-case letters.
  /(?<![\w+/])()(?=[a-z\d+/]{0,63}[A-Z])[A-Za-z\d+/]{64,}={0,2}/g,
];

/**
 * Returns a function that removes credentials from a text: these values, also in base64, JSON and
 * URL encoding, and whatever looks like a credential.
 */
export function createRedactor(secrets: readonly string[]): (text: string) => string {
  const encoded = secrets
    .map((secret) => secret.trim().toWellFormed())
    .filter((secret) => secret.length >= MIN_SECRET_LENGTH)
    .flatMap((secret) => [
      secret,
      JSON.stringify(secret).slice(1, -1),
      encodeURIComponent(secret),
      Buffer.from(secret).toString("base64"),
    ])
    .map((secret) => secret.slice(0, MAX_SECRET_LENGTH));
  // Longest first, since one value may contain another.
  const values = [...new Set(encoded)].sort((a, b) => b.length - a.length);
  return (text) => {
    const withoutValues = values.reduce((rest, value) => rest.replaceAll(value, REDACTED), text);
    return PATTERNS.reduce(
      (rest, pattern) => rest.replace(pattern, `$1${REDACTED}`),
      withoutValues,
    );
  };
}

/** Keys of built-in Secret types whose values are public, and common in logs. */
const PUBLIC_KEYS = new Set(["namespace", "description", "expiration", "auth-extra-groups"]);

/** Returns the values of Secrets, decoded and as the API has them. */
export const valuesOfSecrets = (secrets: readonly Pick<Secret, "data">[]): string[] =>
  secrets
    .flatMap(({ data }) => Object.entries(data ?? {}))
    .filter(([key]) => !PUBLIC_KEYS.has(key))
    .flatMap(([, value]) => [
      Buffer.from(value, "base64").toString(),
      ...(value.length > 8 ? [value] : []),
    ]);

/**
 * Returns the passwords in a text's URLs, as they are written and decoded. A proxy's URL may lack
 * the scheme.
 */
export const passwordsInUrls = (text: string): string[] =>
  [...text.matchAll(/(?:^|\/\/|")[^\s:/"]{0,256}:([^\s/"]{1,512})@/g)].flatMap(
    ([, password = ""]) => [password, unescapeUrl(password)],
  );

const unescapeUrl = (text: string): string =>
  new URLSearchParams(`v=${text.replaceAll("+", "%2B").replaceAll("&", "%26")}`).get("v") ?? text;
