// Entry point of a saved recording, which needs neither a server nor a cluster.
import type { Excerpt } from "@flotilla/recording";
import { renderDashboard } from "./app.tsx";
import { browser } from "./browser.ts";
import { gunzipElement } from "./gunzip-element.ts";

const recorded = (await gunzipElement("#recording").json()) as Excerpt;

renderDashboard(document.body, { ...browser, now: () => recorded.to, recorded });
