import { useEffect, useRef } from "preact/hooks";
import { useDashboard } from "../state/context.ts";
import type { Draft } from "../state/editor.ts";
import { getPosition, indentationAfter } from "./lines.ts";

/**
 * Renders the text of an object. It is a plain text field, so that keyboards and screen readers
 * work with it as with any other. It is read-only while the values of a Secret are `hidden`.
 */
export function YamlField({
  label,
  draft: { text, hidden, problem },
}: {
  label: string;
  draft: Draft;
}) {
  const { editor } = useDashboard();
  const field = useRef<HTMLTextAreaElement>(null);
  useEffect(() => field.current?.focus(), []);

  // Move the cursor to the position of the error.
  useEffect(() => {
    const position = problem && getPosition(problem.message, text);
    if (position === undefined) return;
    field.current?.focus();
    field.current?.setSelectionRange(position, position);
  }, [problem]);

  const onKeyDown = (event: KeyboardEvent & { currentTarget: HTMLTextAreaElement }) => {
    if (event.key !== "Enter" || hidden) return;
    event.preventDefault();
    if (event.ctrlKey || event.metaKey) return void editor.apply();
    const before = text.slice(0, event.currentTarget.selectionStart);
    // execCommand is deprecated, but unlike setting the value, the user can undo it.
    document.execCommand("insertText", false, `\n${indentationAfter(before)}`);
  };

  return (
    <textarea
      ref={field}
      class="yaml"
      aria-label={label}
      aria-invalid={problem !== undefined}
      aria-describedby={problem && "problem"}
      value={text}
      readOnly={hidden || editor.busy.value}
      spellcheck={false}
      autocapitalize="off"
      wrap="off"
      onInput={(event) => editor.write(event.currentTarget.value)}
      onKeyDown={onKeyDown}
    />
  );
}
