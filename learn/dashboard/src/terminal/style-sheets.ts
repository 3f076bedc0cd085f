/**
 * Makes xterm.js work under a strict Content-Security-Policy, which blocks the <style> elements and
 * `style` attributes that it writes. They are replaced with constructed style sheets and CSSOM
 * assignments, which the policy allows. xterm.js creates its elements through the global document,
 * so that is patched. The dashboard itself creates no <style> elements.
 */
export function allowStyles(document: Document): void {
  document.createElement = (name: string, options?: ElementCreationOptions) =>
    name === "style"
      ? createSheet(document)
      : Document.prototype.createElement.call(document, name, options);
  HTMLSpanElement.prototype.setAttribute = function (name: string, value: string) {
    if (name === "style") {
      this.style.cssText = value;
    } else {
      Element.prototype.setAttribute.call(this, name, value);
    }
  };
}

/**
 * Returns an invisible element whose text becomes a style sheet. The sheet goes when the element is
 * removed.
 */
function createSheet(document: Document): HTMLElement {
  const element = Document.prototype.createElement.call(document, "template");
  const sheet = new CSSStyleSheet();
  document.adoptedStyleSheets.push(sheet);
  Object.defineProperty(element, "textContent", { set: (text: string) => sheet.replaceSync(text) });
  element.remove = () => {
    document.adoptedStyleSheets = document.adoptedStyleSheets.filter((other) => other !== sheet);
    Element.prototype.remove.call(element);
  };
  return element;
}
