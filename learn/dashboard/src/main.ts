// Entry point of the dashboard that flotillad serves.
import { renderDashboard } from "./app.tsx";
import { browser } from "./browser.ts";

// The terminal is as large as the rest of the bundle, so it is loaded on first use.
renderDashboard(document.body, { ...browser, loadScreen: () => import("./terminal/screen.ts") });
