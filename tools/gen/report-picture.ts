// Saves the first screen of a report of `flotilla check` or `flotilla chaos run` as a picture for
// the guides. Needs Chromium.
import { pathToFileURL } from "node:url";
import { launchBrowser, loadPage } from "@flotilla/testing/browser.ts";
import { exitWithUsage } from "../lib/command.ts";

const VIEWPORT = { width: 1100, height: 760 };

const [report, picture] = process.argv.slice(2);
if (!report || !picture) {
  exitWithUsage("Usage: node tools/gen/report-picture.ts REPORT.html docs/images/NAME.png");
}

const browser = await launchBrowser();
try {
  const page = await browser.newPage({ viewport: VIEWPORT, locale: "en-US" });
  await loadPage(page, pathToFileURL(report).href);
  await page.screenshot({ path: picture });
  console.log(`Wrote ${picture}`);
} finally {
  await browser.close();
}
