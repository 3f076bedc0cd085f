import {
  type Block,
  type Inline,
  readLine,
  readMarkdown,
} from "@flotilla/exercises/labs/markdown.ts";
import { Commands } from "../terminal/commands.tsx";

/**
 * Renders Markdown using only the elements below, so that a third-party lab can't inject scripts or
 * styles.
 */
export const Text = ({ of }: { of: string }) => (
  <div class="prose">
    {readMarkdown(of).map((block, i) => (
      <BlockView key={i} of={block} />
    ))}
  </div>
);

/** Renders inline Markdown. */
export const Sentence = ({ of }: { of: string }) => <Line of={readLine(of)} />;

function BlockView({ of }: { of: Block }) {
  switch (of.kind) {
    case "paragraph":
      return (
        <p>
          <Line of={of.parts} />
        </p>
      );
    case "heading":
      return (
        <h4>
          <Line of={of.parts} />
        </h4>
      );
    case "code":
      return <Commands text={of.text} />;
    case "list": {
      const items = of.items.map((item, i) => (
        <li key={i}>
          <Line of={item} />
        </li>
      ));
      return of.ordered ? <ol>{items}</ol> : <ul>{items}</ul>;
    }
  }
}

const Line = ({ of }: { of: Inline[] }) =>
  of.map((part, i) => {
    if (typeof part === "string") return part;
    if (part.kind === "code") return <code key={i}>{part.text}</code>;
    if (part.kind === "link") {
      return (
        <a key={i} href={part.to} target="_blank" rel="noreferrer">
          {part.text}
        </a>
      );
    }
    const inner = <Line of={part.parts} />;
    return part.kind === "strong" ? <strong key={i}>{inner}</strong> : <em key={i}>{inner}</em>;
  });
