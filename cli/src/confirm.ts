import { createInterface } from "node:readline";

/** Asks a question on the terminal. Anything but "y" or "yes", also the end of input, means no. */
export async function confirm(question: string): Promise<boolean> {
  process.stderr.write(`${question} [y/N] `);
  if (process.stdin.readableEnded) return false;

  const lines = createInterface({ input: process.stdin, terminal: false });
  try {
    const { value = "" } = await lines[Symbol.asyncIterator]().next();
    return /^y(es)?$/i.test(value.trim());
  } finally {
    lines.close();
  }
}
