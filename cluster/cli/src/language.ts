import type { Language } from "@flotilla/explain";
import { UsageError } from "./errors.ts";

const LANGUAGES: readonly Language[] = ["en", "es"];

/** Returns the language that the user asked for, or else that of the environment, if we know it. @throws UsageError */
export function languageOf(asked: string | undefined, locale: string | undefined): Language {
  const known = LANGUAGES.find((language) => language === asked);
  if (asked !== undefined && !known) throw new UsageError(`--language "${asked}": use ${LANGUAGES.join(" or ")}`);
  return known ?? LANGUAGES.find((language) => locale?.startsWith(language)) ?? "en";
}
