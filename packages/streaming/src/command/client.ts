/** A command's exit status, as the fields of a metav1.Status. */
export interface CommandStatus {
  status?: string;
  message?: string;
}

/** Returns the final metav1.Status of a remote command. Clients read the exit code from it. */
export function exitStatus(code: number): object {
  if (code === 0) return { metadata: {}, status: "Success" };
  return {
    metadata: {},
    status: "Failure",
    message: `command terminated with non-zero exit code: exit status ${code}`,
    reason: "NonZeroExitCode",
    details: { causes: [{ reason: "ExitCode", message: String(code) }] },
  };
}

/**
 * The client of an exec or attach, over any protocol. It is paused at first, so call resume() once
 * all listeners are set.
 */
export interface CommandClient {
  /** Returns false on backpressure. Wait for onDrain before sending more. */
  stdout(data: Buffer): boolean;
  stderr(data: Buffer): boolean;
  /** Sends the exit status after all output, and closes the connection. */
  finish(status: CommandStatus): void;
  onStdin(listener: (data: Buffer) => void): void;
  onStdinEnd(listener: () => void): void;
  onResize(listener: (size: TerminalSize) => void): void;
  onDrain(listener: () => void): void;
  onClose(listener: () => void): void;
  /** Stops reading from the client, and continues with resume(). */
  pause(): void;
  resume(): void;
}

export interface TerminalSize {
  width: number;
  height: number;
}

/**
 * Parses a terminal's size such as `{"Width":80,"Height":24}`. Returns undefined if the data is
 * anything else.
 */
export function parseSize(data: Buffer): TerminalSize | undefined {
  try {
    const { Width, Height } = JSON.parse(data.toString()) as { Width?: number; Height?: number };
    return Width && Height && Width > 0 && Height > 0
      ? { width: Width, height: Height }
      : undefined;
  } catch {
    // Anything but a JSON object is an invalid size, which is ignored.
    return undefined;
  }
}
