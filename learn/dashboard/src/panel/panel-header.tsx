import { useEffect, useRef } from "preact/hooks";
import { useDashboard, useTexts } from "../state/context.ts";

/**
 * Renders the side panel's title. It takes focus whenever it changes, so that keyboard navigation
 * continues there and phones scroll to it. Closing the panel restores the previous focus.
 */
export function PanelHeader({
  title,
  about,
  close,
}: {
  title: string;
  about?: string;
  close?: () => void;
}) {
  const dashboard = useDashboard();
  const texts = useTexts();
  const heading = useRef<HTMLHeadingElement>(null);
  const before = useRef<Element | null>(null);

  useEffect(() => {
    const { activeElement } = document;
    if (!heading.current?.closest("aside")?.contains(activeElement)) before.current = activeElement;
    heading.current?.focus();
  }, [title]);

  const onClose = () => {
    if (close) {
      close();
    } else {
      dashboard.panel.value = undefined;
    }
    if (before.current instanceof HTMLElement) before.current.focus();
  };

  return (
    <header>
      <h2 ref={heading} tabIndex={-1}>
        {title} {about && <small>{about}</small>}
      </h2>
      <button type="button" class="close" aria-label={texts.page.close} onClick={onClose}>
        ✕
      </button>
    </header>
  );
}
