// The user's language and theme, persisted in localStorage.
import { computed, effect, type ReadonlySignal, type Signal, signal } from "@preact/signals";
import { en, type Texts } from "./en.ts";
import { es } from "./es.ts";

export const LANGUAGES = { en, es };
export type Language = keyof typeof LANGUAGES;
export const THEMES = ["auto", "light", "dark"] as const;
export type Theme = (typeof THEMES)[number];

export interface Settings {
  language: Signal<Language>;
  theme: Signal<Theme>;
  texts: ReadonlySignal<Texts>;
}

const isLanguage = (value: unknown): value is Language =>
  typeof value === "string" && value in LANGUAGES;

export function createSettings(deps: {
  storage: Pick<Storage, "getItem" | "setItem">;
  languages: readonly string[];
}): Settings {
  const preferred = deps.languages.map((tag) => tag.slice(0, 2)).find(isLanguage);
  const stored = deps.storage.getItem("language");
  const language = signal<Language>(isLanguage(stored) ? stored : (preferred ?? "en"));
  const theme = signal<Theme>(
    THEMES.find((name) => name === deps.storage.getItem("theme")) ?? "auto",
  );
  effect(() => deps.storage.setItem("language", language.value));
  effect(() => deps.storage.setItem("theme", theme.value));
  return { language, theme, texts: computed(() => LANGUAGES[language.value]) };
}
