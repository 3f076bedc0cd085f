import type { ComponentChildren } from "preact";
import { useEffect, useState } from "preact/hooks";
import { useTexts } from "../state/context.ts";

interface LoadedProps<T> {
  title: string;
  /** A cache key: the content is reloaded when it changes. */
  of: string;
  load(): Promise<T>;
  show(found: T): ComponentChildren;
  /** Elements that are rendered above the content. */
  children?: ComponentChildren;
}

/** Renders a collapsible section that is loaded when expanded. */
export function Loaded<T>({ title, of, load, show, children }: LoadedProps<T>) {
  const { details } = useTexts();
  const [open, setOpen] = useState(false);
  const [result, setResult] = useState<{ found: T } | { problem: string }>();

  useEffect(() => {
    if (!open) return;
    let isCurrent = true;
    setResult(undefined);
    load()
      .then((found) => ({ found }))
      .catch((error: Error) => ({ problem: error.message }))
      .then((loaded) => isCurrent && setResult(loaded));

    return () => {
      isCurrent = false;
    };
  }, [open, of]);

  return (
    <details onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>{title}</summary>
      {open && children}
      {open && !result && <p class="note">{details.loading}</p>}
      {open &&
        result &&
        ("found" in result ? show(result.found) : <p class="note">{result.problem}</p>)}
    </details>
  );
}
