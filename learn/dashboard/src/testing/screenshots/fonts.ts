import { fileURLToPath } from "node:url";
import type { Page } from "playwright-core";

/** The widest of the common fonts: text that fits in these fits everywhere. */
const FONTS = ["dejavu-sans-latin-400", "dejavu-sans-latin-700", "dejavu-mono-latin-400"];

/**
 * Makes a page use fonts from npm instead of the host's, so that text has the same size everywhere.
 */
export async function useBundledFonts(page: Page): Promise<void> {
  for (const font of FONTS) {
    const [, family] = /^(dejavu-\w+)-/.exec(font)!;
    const path = fileURLToPath(
      import.meta.resolve(`@fontsource/${family}/files/${font}-normal.woff2`),
    );
    await page.route(`**/fonts/${font}`, (route) =>
      route.fulfill({ path, contentType: "font/woff2" }),
    );
  }
  await page.addInitScript(() => {
    const sheet = new CSSStyleSheet();
    sheet.replaceSync(`
      @font-face { font-family: ScreenshotFont; font-weight: 400; src: url(/fonts/dejavu-sans-latin-400); }
      @font-face { font-family: ScreenshotFont; font-weight: 700; src: url(/fonts/dejavu-sans-latin-700); }
      @font-face { font-family: "SF Mono"; src: url(/fonts/dejavu-mono-latin-400); }
      body { font-family: ScreenshotFont; }`);
    document.adoptedStyleSheets.push(sheet);
  });
}
