/**
 * One challenge of a WWW-Authenticate header (RFC 9110, section 11.6.1). The scheme and the names
 * of parameters are in lower case.
 */
export interface Challenge {
  scheme: string;
  parameters: Record<string, string>;
}

const TOKEN = "[!#$%&'*+.^_`|~0-9A-Za-z-]+";
const PARAMETER = new RegExp(`^(${TOKEN})\\s*=\\s*(?:"((?:[^"\\\\]|\\\\.)*)"|(${TOKEN}))`);
const SCHEME = new RegExp(`^(${TOKEN})(?=\\s|,|$)`);

/**
 * Parses a header with one or more challenges. They are separated by commas, as their parameters
 * are.
 */
export function parseChallenges(header: string): Challenge[] {
  const challenges: Challenge[] = [];
  for (let rest = header.replace(/^[\s,]+/, ""); rest !== ""; rest = rest.replace(/^[\s,]+/, "")) {
    const parameter = PARAMETER.exec(rest);
    const [, name, quoted, token] = parameter ?? [];
    const value = quoted?.replace(/\\(.)/g, "$1") ?? token;
    const current = challenges.at(-1);
    if (parameter && current && name !== undefined && value !== undefined) {
      current.parameters[name.toLowerCase()] = value;
      rest = rest.slice(parameter[0].length);
      continue;
    }
    const scheme = SCHEME.exec(rest);
    if (!scheme) return challenges; // the rest is malformed
    challenges.push({ scheme: scheme[0].toLowerCase(), parameters: {} });
    rest = rest.slice(scheme[0].length);
  }
  return challenges;
}
