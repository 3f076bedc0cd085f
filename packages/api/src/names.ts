/**
 * Validation of names, labels and keys (apimachinery/pkg/util/validation). Each function returns
 * upstream's error messages, or an empty list if the value is valid.
 */

import { split } from "@flotilla/base";

const LABEL = "[a-z0-9]([-a-z0-9]*[a-z0-9])?";
const QUALIFIED = "([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]";
const DNS1035 = "[a-z]([-a-z0-9]*[a-z0-9])?";

const LABEL_RE = new RegExp(`^${LABEL}$`);
const SUBDOMAIN_RE = new RegExp(`^${LABEL}(\\.${LABEL})*$`);
const DNS1035_RE = new RegExp(`^${DNS1035}$`);
const QUALIFIED_RE = new RegExp(`^${QUALIFIED}$`);

const SUBDOMAIN_TEXT =
  "a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', and must start and end with an alphanumeric character";
const LABEL_TEXT =
  "a lowercase RFC 1123 label must consist of lower case alphanumeric characters or '-', and must start and end with an alphanumeric character";
const DNS1035_TEXT =
  "a DNS-1035 label must consist of lower case alphanumeric characters or '-', start with an alphabetic character, and end with an alphanumeric character";
const QUALIFIED_TEXT =
  "must consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character";

/**
 * Returns the end of a message about a regular expression. The two spaces in `(e.g. 'a',  or 'b', …)` are upstream's.
 */
function regexError(text: string, regex: string, ...examples: string[]): string {
  if (examples.length === 0) return `${text} (regex used for validation is '${regex}')`;
  const list = examples.map((example) => `'${example}', `).join(" or ");
  return `${text} (e.g. ${list}regex used for validation is '${regex}')`;
}

/**
 * Returns the message for a name that is too long. Upstream has two such messages. The one with
 * "bytes" is for labels and qualified names.
 */
const tooManyCharacters = (max: number): string => `must be no more than ${max} characters`;
const tooManyBytes = (max: number): string => `must be no more than ${max} bytes`;

export const dns1123SubdomainErrors = (value: string): string[] =>
  subdomainErrors(value, tooManyCharacters(253));

const SEARCHED_LABEL = "_?[a-z0-9]([-_a-z0-9]*[a-z0-9])?";
const SEARCHED = `${SEARCHED_LABEL}(\\.${SEARCHED_LABEL})*`;
const SEARCHED_RE = new RegExp(`^${SEARCHED}$`);

/** Validates the search domains of pods, which may have underscores (KEP-4427). */
export function searchDomainErrors(value: string): string[] {
  const errors = byteLength(value) > 253 ? [tooManyCharacters(253)] : [];
  const text = SUBDOMAIN_TEXT.replace("characters, '-' or", "characters, '_', '-' or");
  return SEARCHED_RE.test(value) ? errors : [...errors, regexError(text, SEARCHED, "example.com")];
}

function subdomainErrors(value: string, problem: string): string[] {
  const errors: string[] = [];
  if (byteLength(value) > 253) errors.push(problem);
  if (!SUBDOMAIN_RE.test(value)) {
    errors.push(regexError(SUBDOMAIN_TEXT, `${LABEL}(\\.${LABEL})*`, "example.com"));
  }
  return errors;
}

export function dns1123LabelErrors(value: string): string[] {
  const errors: string[] = [];
  if (byteLength(value) > 63) errors.push(tooManyCharacters(63));
  if (!LABEL_RE.test(value)) {
    if (SUBDOMAIN_RE.test(value)) {
      errors.push("must not contain dots");
    } else {
      errors.push(regexError(LABEL_TEXT, LABEL, "my-name", "123-abc"));
    }
  }
  return errors;
}

export function dns1035LabelErrors(value: string): string[] {
  const errors: string[] = [];
  if (byteLength(value) > 63) errors.push(tooManyCharacters(63));
  if (!DNS1035_RE.test(value)) errors.push(regexError(DNS1035_TEXT, DNS1035, "my-name", "abc-123"));
  return errors;
}

/**
 * Validates label keys, annotation keys and condition types, which have the form `[prefix/]name`.
 */
export function qualifiedNameErrors(value: string): string[] {
  const errors: string[] = [];
  const parts = split(value, "/");
  let name = parts[0];
  if (parts.length === 2 && parts[1] !== undefined) {
    const prefix = parts[0];
    name = parts[1];
    if (prefix === "") {
      errors.push("prefix part must be non-empty");
    } else {
      for (const error of subdomainErrors(prefix, tooManyBytes(253))) {
        errors.push(`prefix part ${error}`);
      }
    }
  } else if (parts.length > 2) {
    return [
      `a valid label key ${regexError(QUALIFIED_TEXT, QUALIFIED, "MyName", "my.name", "123-abc")} with an optional DNS subdomain prefix and '/' (e.g. 'example.com/MyName')`,
    ];
  }
  if (name === "") {
    errors.push("name part must be non-empty");
  } else if (byteLength(name) > 63) {
    errors.push(`name part ${tooManyBytes(63)}`);
  }
  if (!QUALIFIED_RE.test(name)) {
    errors.push(
      `name part ${regexError(QUALIFIED_TEXT, QUALIFIED, "MyName", "my.name", "123-abc")}`,
    );
  }
  return errors;
}

export function labelValueErrors(value: string): string[] {
  if (value === "") return [];
  const errors: string[] = [];
  if (byteLength(value) > 63) errors.push(tooManyBytes(63));
  if (!QUALIFIED_RE.test(value)) {
    errors.push(
      regexError(
        "a valid label must be an empty string or consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character",
        `(${QUALIFIED})?`,
        "MyValue",
        "my_value",
        "12345",
      ),
    );
  }
  return errors;
}

/** Validates the names of RBAC objects and a few others, which can be any segment of a path. */
export function pathSegmentErrors(value: string): string[] {
  if (value === "." || value === "..") return [`may not be '${value}'`];
  const errors: string[] = [];
  for (const part of ["/", "%"]) if (value.includes(part)) errors.push(`may not contain '${part}'`);
  return errors;
}

/** Validates the keys of ConfigMaps and Secrets. */
export function configKeyErrors(value: string): string[] {
  const errors: string[] = [];
  if (byteLength(value) > 253) errors.push(tooManyCharacters(253));
  if (!/^[-._a-zA-Z0-9]+$/.test(value)) {
    errors.push(
      regexError(
        "a valid config key must consist of alphanumeric characters, '-', '_' or '.'",
        "[-._a-zA-Z0-9]+",
        "key.name",
        "KEY_NAME",
        "key-name",
      ),
    );
  }
  if (value === ".") errors.push("must not be '.'");
  if (value === "..") {
    errors.push("must not be '..'");
  } else if (value.startsWith("..")) {
    errors.push("must not start with '..'");
  }
  return errors;
}

/**
 * Validates the names of environment variables. Since Kubernetes 1.32, all printable ASCII
 * characters but "=" are allowed.
 */
export function envVarNameErrors(value: string): string[] {
  if (value === "") return [];
  return /^[ -<>-~]+$/.test(value)
    ? []
    : [
        "a valid environment variable name must consist only of printable ASCII characters other than '='",
      ];
}

/** Validates the names of ports in containers and services (IANA_SVC_NAME, RFC 6335). */
export function portNameErrors(value: string): string[] {
  const errors: string[] = [];
  if (byteLength(value) > 15) errors.push(tooManyCharacters(15));
  if (!/^[-a-z0-9]+$/.test(value)) {
    errors.push("must contain only alpha-numeric characters (a-z, 0-9), and hyphens (-)");
  }
  if (!/[a-z]/.test(value)) errors.push("must contain at least one letter (a-z)");
  if (value.includes("--")) errors.push("must not contain consecutive hyphens");
  if (value.startsWith("-") || value.endsWith("-")) {
    errors.push("must not begin or end with a hyphen");
  }
  return errors;
}

export function portNumberErrors(port: number): string[] {
  return port >= 1 && port <= 65535 ? [] : ["must be between 1 and 65535, inclusive"];
}

/** Validates the names of HTTP headers that probes send. */
export function headerNameErrors(value: string): string[] {
  if (/^[-A-Za-z0-9]+$/.test(value)) return [];
  return [
    regexError(
      "a valid HTTP header must consist of alphanumeric characters or '-'",
      "[-A-Za-z0-9]+",
      "X-Header-Name",
    ),
  ];
}

/**
 * Returns the string to validate for the prefix of a name (generateName). A prefix may end in "-",
 * because a suffix will follow.
 */
export function asPrefix(name: string): string {
  return name.endsWith("-") ? `${name.slice(0, -1)}a` : name;
}

const ENCODER = new TextEncoder();
const BEYOND_ASCII = /[\u0080-\uffff]/;

export const byteLength = (text: string): number =>
  BEYOND_ASCII.test(text) ? ENCODER.encode(text).length : text.length;

/**
 * Returns whether a resource is an extended one such as "nvidia.com/gpu", which is outside the
 * kubernetes.io domain.
 */
export const isExtendedResourceName = (name: string): boolean =>
  name.includes("/") && !name.includes("kubernetes.io/") && !name.startsWith("requests.");
