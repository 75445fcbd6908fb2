/** The types of an edit of a character, for its sender and for the rules. */

/**
 * One change of a character: `{ path: 'gold', add: 100 }`, `{ path: 'bag', remove: { item: 'sword' } }`, or
 * `{ path: 'home.x', from: 3, to: 0 }`.
 */
export interface CharacterChange {
  /** Names of properties, as a list or joined by dots. It cannot lead into a list, because the player may reorder that. */
  readonly path: string | readonly string[]
  /**
   * The value that you have seen. If the character has another value now, nothing changes. Leave it out for a new
   * property.
   */
  readonly from?: unknown
  /** The new value. Leave it out to delete the property. */
  readonly to?: unknown
  /** Adds to a number, or appends an item to a list. */
  readonly add?: unknown
  /** Removes one equal item from a list. */
  readonly remove?: unknown
}

/** What `onCharacterEdit` gets. */
export interface CharacterEdit {
  /** The `id` of `accounts.change`. */
  readonly id: string
  /** What the edit has changed, such as `{ path: ['gold'], from: 10, to: 110 }`. For a list, the items that came or went. */
  readonly differences: readonly CharacterChange[]
}
