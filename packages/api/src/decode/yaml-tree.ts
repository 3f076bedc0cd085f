/**
 * Builds a JSON tree from the events of a YAML document, and bounds what aliases and merge keys add
 * to it.
 */
import {
  type AliasEvent,
  EVENT_ID,
  type Event,
  getScalarValue,
  type MappingEvent,
  SCALAR_STYLE,
  type ScalarEvent,
  type SequenceEvent,
} from "js-yaml";
import { cloneJson, setMember } from "../json-equal.ts";
import { MAX_PROBLEMS, ValueBudget } from "../limits.ts";
import { DecodeError, isObject } from "../schema/conform.ts";
import { MAX_YAML_DEPTH, type YamlEvents } from "./yaml-events.ts";
import { plainScalar, taggedScalar } from "./yaml-scalars.ts";

/** The position of an anchor or a tag that a node doesn't have. */
const ABSENT = -1;
/** Aliases may repeat as much text as a body may have. */
const MAX_ALIASED_CHARS = 3 * 1024 * 1024;
/**
 * As in upstream's parser, aliases may make up 99% of a document that has more than 1,000 values.
 */
const MAX_ALIAS_RATIO = 0.99;
const SMALL_DOCUMENT_VALUES = 1_000;

/** A node with an anchor. Its size includes what the aliases in it have added. */
interface Anchored {
  value: unknown;
  values: number;
  chars: number;
  height: number;
}

export class YamlTree {
  /** Duplicate keys, with the position of the second value. */
  readonly duplicates: { key: unknown; position: number }[] = [];
  private readonly events: Event[];
  private readonly source: string;
  private readonly budget = new ValueBudget();
  /** An anchor has the value undefined while its node is being read. */
  private readonly anchors = new Map<string, Anchored | undefined>();
  private next = 0;
  /** The size of the tree so far, and how much of it comes from aliases. */
  private readonly total = { values: 0, chars: 0 };
  private readonly aliased = { values: 0, chars: 0 };
  /** The greatest depth that was reached inside the innermost anchored node. */
  private deepest = 0;

  constructor({ events, source }: YamlEvents) {
    this.events = events;
    this.source = source;
  }

  /**
   * Returns the first document, or null if there is none. Aliases are copied, not shared, because
   * later steps mutate the tree.
   * @throws DecodeError; ApiError RequestEntityTooLarge
   */
  document(): unknown {
    if (this.events.length === 0) return null;
    this.next = 1;
    const tree = this.node(0);
    // Taking only the first of several objects would look like success.
    const hasContent = (event: Event) =>
      event.type === EVENT_ID.MAPPING || event.type === EVENT_ID.SEQUENCE;
    if (this.events.slice(this.next).some(hasContent)) {
      throw new DecodeError("the body contains multiple documents");
    }
    return tree;
  }

  private node(depth: number): unknown {
    const event = this.events[this.next++] as
      | AliasEvent
      | ScalarEvent
      | SequenceEvent
      | MappingEvent;
    if (event.type === EVENT_ID.ALIAS) return this.alias(event, depth);
    if (event.anchorStart === ABSENT) return this.content(event, depth);
    const name = this.source.slice(event.anchorStart, event.anchorEnd);
    const { values, chars } = this.total;
    const deepestOutside = this.deepest;
    this.deepest = depth;
    this.anchors.set(name, undefined);
    const value = this.content(event, depth);
    this.anchors.set(name, {
      value,
      values: this.total.values - values,
      chars: this.total.chars - chars,
      height: this.deepest - depth,
    });
    this.deepest = Math.max(this.deepest, deepestOutside);
    return value;
  }

  private content(event: ScalarEvent | SequenceEvent | MappingEvent, depth: number): unknown {
    this.grow(1, event.type === EVENT_ID.SCALAR ? event.valueEnd - event.valueStart : 0, depth);
    if (event.type === EVENT_ID.MAPPING) return this.mapping(depth + 1);
    if (event.type === EVENT_ID.SEQUENCE) return this.sequence(depth + 1);
    const text = getScalarValue(this.source, event);
    if (event.tagStart !== ABSENT) {
      return taggedScalar(this.source.slice(event.tagStart, event.tagEnd), text);
    }
    return event.style === SCALAR_STYLE.PLAIN ? plainScalar(text) : text;
  }

  private alias({ anchorStart, anchorEnd }: AliasEvent, depth: number): unknown {
    const name = this.source.slice(anchorStart, anchorEnd);
    if (!this.anchors.has(name)) throw new DecodeError(`unknown anchor '${name}' referenced`);
    const anchored = this.anchors.get(name);
    if (!anchored) throw new DecodeError(`anchor '${name}' value contains itself`);
    this.aliased.values += anchored.values;
    this.aliased.chars += anchored.chars;
    const values = this.total.values + anchored.values;
    const isMostlyAliases =
      values > SMALL_DOCUMENT_VALUES && this.aliased.values > MAX_ALIAS_RATIO * values;
    if (isMostlyAliases || this.aliased.chars > MAX_ALIASED_CHARS) {
      throw new DecodeError("document contains excessive aliasing");
    }
    this.grow(anchored.values, anchored.chars, depth + anchored.height);
    return cloneJson(anchored.value);
  }

  private grow(values: number, chars: number, depth: number): void {
    if (depth > MAX_YAML_DEPTH) throw new DecodeError("exceeded max depth");
    this.budget.charge(values);
    this.total.values += values;
    this.total.chars += chars;
    this.deepest = Math.max(this.deepest, depth);
  }

  private sequence(depth: number): unknown[] {
    const items: unknown[] = [];
    while (this.hasMore()) items.push(this.node(depth));
    return items;
  }

  private mapping(depth: number): Record<string, unknown> {
    const map: Record<string, unknown> = {};
    const merged: unknown[] = [];

    while (this.hasMore()) {
      const keyEvent = this.events[this.next]!;
      const key = this.node(depth);
      const valueEvent = this.events[this.next]!;
      const value = this.node(depth);

      if (
        key === "<<" &&
        keyEvent.type === EVENT_ID.SCALAR &&
        keyEvent.style === SCALAR_STYLE.PLAIN
      ) {
        merged.push(value);
        continue;
      }
      if (typeof key === "object" && key !== null) {
        throw new DecodeError("invalid map key: it is a map or a list");
      }

      const name = String(key ?? "");
      if (Object.hasOwn(map, name) && this.duplicates.length < MAX_PROBLEMS) {
        this.duplicates.push({
          key,
          position: Math.max(getPosition(valueEvent), getPosition(keyEvent)),
        });
      }
      setMember(map, name, value);
    }

    if (merged.length > 0) for (const source of merged.flat()) this.merge(map, source);
    return map;
  }

  /**
   * Adds the keys that the map doesn't have yet. They are charged again, because nested merges copy
   * them at each level.
   */
  private merge(map: Record<string, unknown>, source: unknown): void {
    if (!isObject(source)) {
      throw new DecodeError("map merge requires map or sequence of maps as the value");
    }
    const names = Object.keys(source);
    this.budget.charge(2 * names.length);
    for (const name of names) if (!Object.hasOwn(map, name)) setMember(map, name, source[name]);
  }

  /** Returns whether the current collection has another node, and otherwise goes past its end. */
  private hasMore(): boolean {
    if (this.events[this.next]!.type !== EVENT_ID.POP) return true;
    this.next++;
    return false;
  }
}

function getPosition(event: Event): number {
  // The value of a block scalar begins on the line after its header.
  if (event.type === EVENT_ID.SCALAR) {
    return event.style >= SCALAR_STYLE.LITERAL_BLOCK ? event.valueStart - 1 : event.valueStart;
  }
  if (event.type === EVENT_ID.ALIAS) return event.anchorStart;
  return "start" in event ? event.start : ABSENT;
}
