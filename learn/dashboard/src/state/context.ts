// How views get the dashboard's state: useDashboard() and useTexts().
import { createContext } from "preact";
import { useContext } from "preact/hooks";
import type { Texts } from "../text/en.ts";
import type { Settings } from "../text/settings.ts";
import type { Dashboard } from "./dashboard.ts";

export interface ContextValue {
  dashboard: Dashboard;
  settings: Settings;
}
export const DashboardContext = createContext<ContextValue | undefined>(undefined);

function useContextValue(): ContextValue {
  const value = useContext(DashboardContext);
  if (!value) throw new Error("this view is not inside DashboardContext.Provider");
  return value;
}
export const useDashboard = (): Dashboard => useContextValue().dashboard;
export const useSettings = (): Settings => useContextValue().settings;
export const useTexts = (): Texts => useContextValue().settings.texts.value;
