// How views get the dashboard's state: useDashboard() and useTexts().
import { createContext } from "preact";
import { useContext } from "preact/hooks";
import type { Texts } from "../text/en.ts";
import type { Settings } from "../text/settings.ts";
import type { Page } from "./page.ts";

export interface Given {
  page: Page;
  settings: Settings;
}
export const PageContext = createContext<Given | undefined>(undefined);

function useGiven(): Given {
  const given = useContext(PageContext);
  if (!given) throw new Error("this view is not inside of PageContext.Provider");
  return given;
}
export const usePage = (): Page => useGiven().page;
export const useSettings = (): Settings => useGiven().settings;
export const useTexts = (): Texts => useGiven().settings.texts.value;
