/** The caches that let a pass over an instance, or its render, be skipped. Losing them costs only time. */
import { byCodeUnit, formatJson, type KubernetesObject } from "@slipway/objects";
import { hashOf } from "../../../definition/hash.ts";
import { recordAnnotation } from "../../../definition/instance-record.ts";

/** What a render depends on, apart from the instance's objects. */
export interface RenderInputs {
  readonly generation: number | undefined;
  readonly revision: string | undefined;
  readonly definitionGeneration: number | undefined;
  /** The labels and annotations that the render gets, in JSON. */
  readonly metadata?: string | undefined;
  /** How often an object that the instance has looked up has changed. */
  readonly lookupChanges: number;
}

export interface PassInputs extends RenderInputs {
  readonly instance: KubernetesObject;
  /** The instance's children and its generated Secret. Only their versions count, so they may be packed. */
  readonly objects: readonly KubernetesObject[];
  readonly watchFailure: string | undefined;
}

/** Remembers what the last pass has seen and written. While that stays the same, another pass would do nothing. */
export class PassCache {
  #seen: string | undefined;
  #dueMs = 0;

  canSkip(inputs: PassInputs, nowMs: number): boolean {
    return nowMs < this.#dueMs && this.#seen === fingerprintOf(inputs);
  }

  /** Call this before a pass, so that one that fails is never skipped. */
  clear(): void {
    this.#seen = undefined;
  }

  /** @param delayMs when the next pass is needed even without a change */
  save(inputs: PassInputs, nowMs: number, delayMs: number | undefined): void {
    this.update(inputs);
    this.#dueMs = delayMs === undefined ? Number.POSITIVE_INFINITY : nowMs + delayMs / 2; // timers may fire early
  }

  /** Notes a write that needs no new pass, and leaves the time of the next one as it is. */
  update(inputs: PassInputs): void {
    this.#seen = fingerprintOf(inputs);
  }
}

function fingerprintOf(inputs: PassInputs): string {
  const { metadata, status = {} } = inputs.instance;
  const { deletionTimestamp = "", finalizers = [] } = metadata;
  const { [recordAnnotation]: _, ...annotations } = metadata.annotations ?? {}; // a skipped pass renews it too
  const key = keyOf(inputs, inputs.objects);
  return hashOf(formatJson([key, annotations, deletionTimestamp, finalizers, inputs.watchFailure ?? "", status]));
}

/** Keeps a render while its children are awaited, because each of their changes causes a pass. */
export class RenderCache<Render> {
  #kept: { readonly key: string; readonly observes: boolean; readonly render: Render } | undefined;

  get(inputs: RenderInputs, objects: RenderObjects): Render | undefined {
    const kept = this.#kept;
    return kept !== undefined && kept.key === renderKeyOf(inputs, objects, kept.observes) ? kept.render : undefined;
  }

  /** @param observes whether the render has read its children, so that a change of one needs a new render */
  save(inputs: RenderInputs, objects: RenderObjects, observes: boolean, render: Render): void {
    this.#kept = { key: renderKeyOf(inputs, objects, observes), observes, render };
  }

  clear(): void {
    this.#kept = undefined;
  }
}

interface RenderObjects {
  readonly all: readonly KubernetesObject[];
  /** The generated Secret among them, which every render reads. */
  readonly generated: readonly KubernetesObject[];
}

function renderKeyOf(inputs: RenderInputs, { all, generated }: RenderObjects, observes: boolean): string {
  return keyOf(inputs, observes ? all : generated);
}

function keyOf(inputs: RenderInputs, objects: readonly KubernetesObject[]): string {
  const versions = objects.map(({ metadata }) => metadata.resourceVersion ?? "").sort(byCodeUnit);
  return [
    inputs.generation,
    inputs.revision,
    inputs.definitionGeneration,
    inputs.lookupChanges,
    inputs.metadata,
    ...versions,
  ].join();
}
