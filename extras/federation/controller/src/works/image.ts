import type { Overriders } from "@flotilla/federation-api";

type Change = Pick<
  NonNullable<Overriders["imageOverrider"]>[number],
  "component" | "operator" | "value"
>;

/**
 * Splits an image reference such as "registry.example:5000/team/web:1.2". The tag includes its
 * leading ":", or "@" for a digest.
 */
function splitImageReference(image: string): { Registry: string; Repository: string; Tag: string } {
  const [, path = "", tag = ""] = /^(.*?)((?:@.*|:[^:/@]*(?:@.*)?)?)$/s.exec(image) ?? [];
  const slash = path.indexOf("/");
  const first = path.slice(0, Math.max(0, slash));
  // As in Docker, only a name with a dot or a port, and localhost, is a registry.
  const registry = /[.:]|^localhost$/.test(first) ? first : "";
  return { Registry: registry, Repository: registry ? path.slice(slash + 1) : path, Tag: tag };
}

/**
 * Overrides one component of an image reference. `add` appends to it, `replace` sets it, and
 * `remove` drops it.
 */
export function overrideImage(image: string, { component, operator, value = "" }: Change): string {
  const parts = splitImageReference(image);
  if (component === "Tag") {
    const sign = parts.Tag[0] ?? (value.includes(":") ? "@" : ":");
    const before = parts.Tag.slice(1);
    const text = operator === "remove" ? "" : operator === "add" ? before + value : value;
    parts.Tag =
      text &&
      (value.includes(":") && operator === "replace"
        ? "@"
        : sign === "@" && operator === "replace"
          ? ":"
          : sign) + text;
  } else {
    parts[component] =
      operator === "remove" ? "" : operator === "add" ? parts[component] + value : value;
  }
  return [parts.Registry, parts.Repository].filter((part) => part !== "").join("/") + parts.Tag;
}
