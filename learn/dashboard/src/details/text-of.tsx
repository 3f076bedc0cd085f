import type { ComponentChildren } from "preact";
import { Loaded } from "../panel/loaded.tsx";

interface TextProps {
  title: string;
  of: string;
  /** Returns undefined if there is no text. */
  load(): Promise<string | undefined>;
  none: string;
  /** Rendered above the text. */
  children?: ComponentChildren;
}

/** A collapsible text that is loaded when expanded. */
export const TextOf = ({ none, ...props }: TextProps) => (
  <Loaded
    {...props}
    show={(text) => (
      // biome-ignore lint/a11y/noNoninteractiveTabindex: long texts are scrolled by keyboard, too
      <pre tabIndex={0}>{text ?? none}</pre>
    )}
  />
);
