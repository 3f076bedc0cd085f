// Starts the page that flotillad serves.
import { showPage } from "./app.tsx";
import { browser } from "./browser.ts";

// The terminal is as large as the rest of the page, and is loaded when the first one is opened.
showPage(document.body, { ...browser, loadScreen: () => import("./terminal/screen.ts") });
