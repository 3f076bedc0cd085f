import { useEffect, useRef, useState } from "preact/hooks";
import type { CodeEditor, CreateEditor } from "./code-editor.ts";
import { windowTexts } from "./texts.ts";
import { Window } from "./window.tsx";

export interface EditorProps {
  path: string;
  text: string;
  loadEditor(): Promise<{ createEditor: CreateEditor }>;
  /** Called with the edited text, or with undefined if the user has discarded their changes. */
  onClose(text: string | undefined): void;
}

/** Renders the window of `vi` and `kubectl edit`. */
export function EditorWindow({ path, text, loadEditor, onClose }: EditorProps) {
  const texts = windowTexts();
  const parent = useRef<HTMLDivElement>(null);
  const editor = useRef<CodeEditor | undefined>(undefined);
  const [status, setStatus] = useState(texts.loading);
  const save = () => onClose(editor.current?.text());

  useEffect(() => {
    loadEditor().then(
      ({ createEditor }) => {
        if (parent.current) editor.current = createEditor(parent.current, { path, text }, save);
        setStatus(texts.keys);
      },
      () => setStatus(texts.loadFailed),
    );
    return () => editor.current?.destroy();
  }, []);

  const bar = (
    <>
      <h2>{path}</h2>
      <button type="button" onClick={() => onClose(undefined)}>
        {texts.discard}
      </button>
      <button type="button" class="window-save" onClick={save}>
        {texts.save}
      </button>
    </>
  );

  return (
    <Window kind="editor" label={path} bar={bar} status={status}>
      <div class="window-code" ref={parent} />
    </Window>
  );
}
