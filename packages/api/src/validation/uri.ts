import { beforeFirst, parseIp } from "@flotilla/base";

/**
 * Returns whether Go's url.ParseRequestURI accepts the string: an absolute URL, or an absolute path
 * with an optional query.
 */
export function isRequestUri(text: string): boolean {
  if (/[\x00-\x1f\x7f]/.test(text)) return false;
  if (text === "*") return true;
  const scheme = /^[a-zA-Z][a-zA-Z0-9+.-]*:/.exec(text)?.[0] ?? "";
  const rest = beforeFirst(text.slice(scheme.length), "?");
  if (!rest.startsWith("/")) return scheme !== "";
  const [, authority = "", path = ""] = (scheme !== "" && /^\/\/([^/]*)(.*)$/s.exec(rest)) || [
    rest,
    "",
    rest,
  ];
  return isAuthority(authority, /^https?:$/i.test(scheme)) && !BAD_ESCAPE.test(path);
}

const BAD_ESCAPE = /%(?![0-9a-fA-F]{2})/;
const USER = /^(?:[\w\-.:~!$&'()*+,;=@]|%[0-9a-fA-F]{2})*$/;
/** A name can only have escapes for "%" and for characters beyond ASCII. */
const NAME = /^(?:[\w\-.~!$&'()*+,;=:\]<>"\u0080-\uffff]|%25|%[89a-fA-F][0-9a-fA-F])*$/;

function isAuthority(authority: string, web: boolean): boolean {
  const at = authority.lastIndexOf("@");
  if (at >= 0 && !USER.test(authority.slice(0, at))) return false;
  const match = /^(?:\[(.*)\]|([^[]*?))(:[^:\]]*)?$/.exec(authority.slice(at + 1));
  if (!match) return false;
  const [, address, name = "", port = ""] = match;
  if (!/^(?::\d*)?$/.test(port)) return false;
  if (address !== undefined) return parseIp(address.replace(/%25.+$/, ""))?.bits === 128;
  // Databases have lists of hosts with ports there, but HTTP doesn't.
  return NAME.test(name) && !(web && name.includes(":"));
}
