import type { Language } from "@flotilla/explain";
import { UsageError } from "./errors.ts";

const LANGUAGES: readonly Language[] = ["en", "es"];

/**
 * Returns the requested language, or else the locale's language if it is supported.
 * @throws UsageError
 */
export function resolveLanguage(
  requested: string | undefined,
  locale: string | undefined,
): Language {
  const known = LANGUAGES.find((language) => language === requested);
  if (requested !== undefined && !known) {
    throw new UsageError(`--language "${requested}": use ${LANGUAGES.join(" or ")}`);
  }
  return known ?? LANGUAGES.find((language) => locale?.startsWith(language)) ?? "en";
}
