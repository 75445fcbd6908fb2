/**
 * Plain data that is read-only at every level, as a client has attributes and its view.
 *
 *     function showHand(hand: DeepReadonly<Card[]>) {}
 */
export type DeepReadonly<Data> = { readonly [Key in keyof Data]: ReadonlyPart<Data[Key]> }

/** A branded string or number also extends `object`. A mapped array would recurse without end in a type such as `Json`. */
type ReadonlyPart<Part> = Part extends string | number | boolean
  ? Part
  : Part extends readonly (infer Item)[]
    ? Item[] extends Part
      ? readonly ReadonlyPart<Item>[]
      : DeepReadonly<Part>
    : Part extends object
      ? DeepReadonly<Part>
      : Part
