import type { KubeClient } from "@slipway/objects";

/** Tells whether the one watch of a client is delivering its initial list, which skips whatever happened since the previous watch. */
export class ListPhase {
  isActive = true;

  follow(client: KubeClient): KubeClient {
    return { ...client, watch: (kind, options) => this.#pass(client.watch(kind, options)) };
  }

  async *#pass(events: ReturnType<KubeClient["watch"]>): ReturnType<KubeClient["watch"]> {
    this.isActive = true;
    for await (const event of events) {
      if (event.type === "BOOKMARK" && event.initialEventsEnd) this.isActive = false;
      yield event;
    }
  }
}
