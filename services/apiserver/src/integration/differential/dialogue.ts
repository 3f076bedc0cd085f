import type { Client } from "./client.ts";
import type { ApiResponse } from "./compare.ts";
import type { Step } from "./sequences.ts";

/**
 * Sends the requests of one case to a server. They may refer to earlier responses: `<version>` in a
 * path or in the metadata of a body stands for the resourceVersion of the created object, and
 * `<continue>` for the token of the next page.
 */
export class CaseRunner {
  private readonly server: Pick<Client, "send">;
  private version = "";
  private next = "";

  constructor(server: Pick<Client, "send">) {
    this.server = server;
  }

  async send(step: Step): Promise<ApiResponse> {
    const path = step.path
      .replaceAll("<version>", this.version)
      .replaceAll("<continue>", encodeURIComponent(this.next));
    const sent = step.body as { metadata?: { resourceVersion?: unknown } } | null | undefined;
    const body = sent?.metadata?.resourceVersion === "<version>" && {
      ...sent,
      metadata: { ...sent.metadata, resourceVersion: this.version },
    };
    const reply = await this.server.send({ ...step, path, ...(body && { body }) });
    const { metadata } = (reply.body ?? {}) as {
      metadata?: { resourceVersion?: string; continue?: string };
    };
    this.version ||= metadata?.resourceVersion ?? "";
    this.next = metadata?.continue ?? this.next;
    return reply;
  }
}
