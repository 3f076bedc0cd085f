import { fileURLToPath } from "node:url";
import type { Page } from "playwright-core";

/** Of the common fonts, these have the widest letters. A text that has room in them has room everywhere. */
const FONTS = ["dejavu-sans-latin-400", "dejavu-sans-latin-700", "dejavu-mono-latin-400"];

/** Lets a page use fonts from npm instead of those of the machine, so that its texts have the same size everywhere. */
export async function useOwnFonts(page: Page): Promise<void> {
  for (const font of FONTS) {
    const [, family] = /^(dejavu-\w+)-/.exec(font)!;
    const path = fileURLToPath(import.meta.resolve(`@fontsource/${family}/files/${font}-normal.woff2`));
    await page.route(`**/fonts/${font}`, (route) => route.fulfill({ path, contentType: "font/woff2" }));
  }
  await page.addInitScript(() => {
    const sheet = new CSSStyleSheet();
    sheet.replaceSync(`
      @font-face { font-family: Pictured; font-weight: 400; src: url(/fonts/dejavu-sans-latin-400); }
      @font-face { font-family: Pictured; font-weight: 700; src: url(/fonts/dejavu-sans-latin-700); }
      @font-face { font-family: "SF Mono"; src: url(/fonts/dejavu-mono-latin-400); }
      body { font-family: Pictured; }`);
    document.adoptedStyleSheets.push(sheet);
  });
}
