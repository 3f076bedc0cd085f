// CodeMirror, which is loaded on demand.
import { defaultKeymap, history, historyKeymap, indentWithTab } from "@codemirror/commands";
import { yaml } from "@codemirror/lang-yaml";
import { HighlightStyle, syntaxHighlighting } from "@codemirror/language";
import { EditorView, highlightActiveLine, keymap, lineNumbers } from "@codemirror/view";
import { tags } from "@lezer/highlight";

export interface CodeEditor {
  text(): string;
  destroy(): void;
}

export type CreateEditor = (
  parent: HTMLElement,
  file: { path: string; text: string },
  onSave: () => void,
) => CodeEditor;

const THEME = EditorView.theme({
  "&": { height: "100%", fontSize: "13px" },
  "&.cm-focused": { outline: "none" },
  ".cm-scroller": {
    fontFamily: 'ui-monospace, "SF Mono", Menlo, Consolas, "DejaVu Sans Mono", monospace',
  },
  ".cm-content": { caretColor: "var(--ink)" },
  ".cm-gutters": { background: "var(--paper)", color: "var(--soft)", borderColor: "var(--line)" },
  ".cm-activeLine": { background: "color-mix(in srgb, var(--blue) 8%, transparent)" },
});

const COLORS = HighlightStyle.define([
  { tag: tags.propertyName, color: "var(--blue)" },
  { tag: tags.comment, color: "var(--soft)", fontStyle: "italic" },
]);

export const createEditor: CreateEditor = (parent, { path, text }, onSave) => {
  const save = () => {
    onSave();
    return true;
  };

  // In a shadow root, CodeMirror uses constructed style sheets, which the Content Security Policy
  // allows.
  const root = parent.attachShadow({ mode: "open" });
  const view = new EditorView({
    parent: root,
    root,
    doc: text,
    extensions: [
      lineNumbers(),
      highlightActiveLine(),
      history(),
      keymap.of([
        { key: "Mod-s", run: save },
        { key: "Ctrl-s", run: save },
        indentWithTab,
        ...defaultKeymap,
        ...historyKeymap,
      ]),
      EditorView.contentAttributes.of({ "aria-label": path }),
      THEME,
      /\.(ya?ml|json)$/.test(path) ? [yaml(), syntaxHighlighting(COLORS)] : [],
    ],
  });

  view.focus();
  return { text: () => view.state.doc.toString(), destroy: () => view.destroy() };
};
