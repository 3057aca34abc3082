// What the type argument of `Doc` allows you to open, write and read.

import type { NewContainer } from "./values.js";

declare const kind: unique symbol;

/** Exists only at compile time. */
interface Marked<Kind> {
  readonly [kind]: Kind;
}

/** Types for fields that must be containers. They read as plain data, and you write them with `shared`. */
export namespace Schema {
  type Map<T extends object> = T & Marked<"map">;
  type List<T> = T[] & Marked<"list">;
  type Text = string & Marked<"text">;
  type Set = string[] & Marked<"set">;
  type Counter = number & Marked<"counter">;
  type Flag = boolean & Marked<"flag">;
}

export type Kind = "map" | "list" | "text" | "set" | "counter" | "flag";

/** The kinds of container that can hold data of type `V`. */
// prettier-ignore
type KindOf<V> =
  unknown extends V ? Kind
  : V extends Marked<infer K> ? K
  : V extends string ? "text"
  : V extends number | bigint ? "counter"
  : V extends boolean ? "flag"
  : V extends readonly (infer I)[] ? "list" | (unknown extends I ? "set" : I extends string ? "set" : never)
  : V extends ReadonlySet<string> ? "set"
  : V extends Uint8Array | null | undefined ? never
  : object extends Required<V> ? Kind
  : "map";

/**
 * `never` if the kind fits. The other branch is `any` because TypeScript ignores such a branch while `V` is a type
 * parameter, so functions that are generic over a schema can open any container.
 */
type Mismatch<V, K> = [K] extends [KindOf<V>] ? never : any;

/** `Key`, if a container of kind `K` can hold a `V`. Otherwise a message that the compiler shows. */
export type KeyFor<Key, V, K extends Kind> = [Mismatch<V, K>] extends [never] ? Key : `the schema has no ${K} here`;

/** The keys that some members of a union have, but not all. */
export type VariantKey<T> = Exclude<T extends unknown ? keyof T : never, keyof T> & string;

/** The keys that any member of a union has. */
export type KeyOf<T> = (keyof T & string) | VariantKey<T>;

/** The type of a field, in the members of a union that have it. */
export type ValueAt<T, K> = T extends unknown ? T[K & keyof T] : never;

/** The type of the items of a list that holds a `V`. */
export type ItemOf<V> = V extends readonly (infer I)[] ? I : V extends null | undefined ? never : any;

/** What you can write where the schema has a `V`: plain data, or a result of `shared`. */
export type Input<V> = V | ContainerFor<V>;

// prettier-ignore
type ContainerFor<V> =
  V extends string | number | boolean ? NewContainer<KindOf<V>>
  : V extends readonly (infer I)[] ? NewContainer<KindOf<V>, readonly Input<I>[]>
  : NewContainer<KindOf<V>, Fields<V>>;

/** Some fields of a map, to be written. */
export type Fields<T> = { [K in keyof T]?: Input<T[K]> };

interface Ids {
  /** The ID of each item, by index. */
  readonly ids: readonly string[];
}

/** Deeply immutable data. An array has `ids` if it is the snapshot of a list. */
// prettier-ignore
export type Snapshot<V> =
  unknown extends V ? V
  : V extends Schema.Text ? string
  : V extends Schema.Counter ? number
  : V extends Schema.Flag ? boolean
  : V extends string | number | boolean | null | undefined | Uint8Array ? V
  : V extends readonly (infer I)[] ? readonly Snapshot<I>[] & (V extends Marked<"list"> ? Ids : Partial<Ids>)
  : { readonly [K in keyof V as Exclude<K, typeof kind>]: Snapshot<V[K]> };

/** The snapshot of a document or container of type `S`. */
// prettier-ignore
export type SnapshotOf<S extends { toJSON(): unknown }> =
  S extends Iterable<infer I> & { ids(): string[] } ? readonly Snapshot<I>[] & Ids
  : Snapshot<ReturnType<S["toJSON"]>>;

export {};
