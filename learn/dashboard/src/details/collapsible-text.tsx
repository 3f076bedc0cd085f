import type { ComponentChildren } from "preact";
import { Loaded } from "../panel/loaded.tsx";

interface TextProps {
  title: string;
  of: string;
  /** Loads the text, or returns undefined if there is none. */
  load(): Promise<string | undefined>;
  none: string;
  /** Elements that are rendered above the text. */
  children?: ComponentChildren;
}

/** Renders a collapsible text that is loaded when expanded. */
export const CollapsibleText = ({ none, ...props }: TextProps) => (
  <Loaded
    {...props}
    show={(text) => (
      // biome-ignore lint/a11y/noNoninteractiveTabindex: long texts are scrolled by keyboard, too
      <pre tabIndex={0}>{text ?? none}</pre>
    )}
  />
);
