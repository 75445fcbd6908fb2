/** Finds what the running call of the rules has taken from a player's character, such as a toll. */
import { toPlain } from '@tickmesh/shared'
import type { Transaction } from '../../room/match/transaction.ts'
import type { Values } from './character-data.ts'
import type { SavedFieldStorage } from './saved-field-storage.ts'

export class CallLosses {
  readonly #transaction: Pick<Transaction, 'serial'>
  /** The character before its first `change` in the transaction with this serial number. */
  #before: { readonly serial: number; readonly value: Values } | undefined

  constructor(transaction: Pick<Transaction, 'serial'>) {
    this.#transaction = transaction
  }

  changed(before: Values): void {
    const { serial } = this.#transaction
    if (this.#before?.serial !== serial) this.#before = { serial, value: before }
  }

  /** Returns the path of a value that the call has lowered or removed, such as `bag.arrows`. */
  find(now: Values, holdings: readonly SavedFieldStorage[]): string | undefined {
    const before = this.#before
    const inCharacter = before?.serial === this.#transaction.serial ? lostPart(before.value, now) : undefined
    return (inCharacter ?? holdings.map(lostField).find((path) => path !== undefined))?.join('.')
  }
}

function lostField(holding: SavedFieldStorage): string[] | undefined {
  const before = holding.beforeCall()
  if (before === undefined) return undefined
  // A timer falls by itself.
  const names = holding.fields.filter(({ field }) => field.timer === undefined).map(({ name }) => name)
  const valuesOf = (view: object) => Object.fromEntries(names.map((name) => [name, toPlain(Reflect.get(view, name))]))
  return lostPart(valuesOf(before), valuesOf(holding.holder))
}

/** A loss is a smaller number, a shorter list, or a value that has been cleared or removed. */
function lostPart(before: unknown, after: unknown): string[] | undefined {
  if (before === after) return undefined
  if (typeof before === 'number' && typeof after === 'number') return after < before ? [] : undefined
  if (!after) return before ? [] : undefined
  if (typeof before !== 'object' || before === null || typeof after !== 'object') return undefined
  // An insertion shifts the items, so only lists of equal length are compared item by item.
  if (Array.isArray(before) && Array.isArray(after) && before.length !== after.length)
    return after.length < before.length ? [] : undefined
  for (const [name, value] of Object.entries(before)) {
    const path = lostPart(value, Reflect.get(after, name))
    if (path !== undefined) return [name, ...path]
  }
  return undefined
}
