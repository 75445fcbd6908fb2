/** Refuses a property that game code adds to an entity of a room. No client, standby or save would get it. */
import { NetError } from '../errors/error.ts'
import { RowView } from '../fields/row-view.ts'
import type { View } from './entity-view.ts'
import { FlagSet } from './field-accessors.ts'

/**
 * Only a property that an object lacks gets to the end of its prototype chain, so declared fields cost nothing. Clients
 * and replays have no `policy`, and may keep their own data on an entity.
 */
export function guardUndeclaredProperties(): void {
  if (Object.getPrototypeOf(RowView.prototype) !== Object.prototype) return
  guard(RowView.prototype, (view) => view)
  guard(FlagSet.prototype, (flags) => flags._source?.view)
}

function guard<Self extends object>(prototype: Self, viewOf: (self: Self) => RowView | undefined): void {
  const set = (target: object, name: string | symbol, value: unknown, self: Self): boolean => {
    const view = viewOf(self)
    const policy = view?._type && view.world?.policy
    if (policy === undefined || typeof name === 'symbol') return Reflect.set(target, name, value, self)
    policy.noteRefusal()
    const { type } = view as View
    throw new NetError(
      'BAD_ARGUMENT',
      `${view === (self as object) ? `${type}.${name}` : `the flag "${name}" of a ${type}`} was written, but is not declared. No client would get it, and a migration or failover would lose it.`,
      `Declare it in entities.${type}.fields, or correct its name.`,
    )
  }
  Object.setPrototypeOf(prototype, new Proxy({}, { set }))
}
