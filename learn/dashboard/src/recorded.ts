// Starts the page in a file that somebody has saved. It shows the recording in that file, and needs neither a server nor a cluster.
import type { Excerpt } from "@flotilla/recording";
import { showPage } from "./app.tsx";
import { browser } from "./browser.ts";
import { unpacked } from "./unpacked.ts";

const recorded = (await unpacked("#recording").json()) as Excerpt;

showPage(document.body, { ...browser, now: () => recorded.to, recorded });
