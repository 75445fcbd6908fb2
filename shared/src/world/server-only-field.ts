/** The property of a `serverOnly` field. */
import { FULL_TEXTS } from '#texts'
import { usageError } from '../errors/usage-error.ts'
import { LOCKED_SHOWN, type PartMaker, type RowView } from '../fields/row-view.ts'

/** The field brings the function, so that other games do not load it. */
export interface ServerField {
  readonly hide?: typeof hideOnClients
}

/**
 * Clients do not know server-only fields. On a client, reading such a field throws an error in development, and writing
 * it does nothing. Copies such as `{ ...rock }` have the field only on the server.
 */
export function hideOnClients(proto: object, makers: PartMaker[], name: string, place: string, fields: object): void {
  const shown = Object.getOwnPropertyDescriptor(fields, name)
  if (shown === undefined) return
  makers.push((view) =>
    view.world.hidesServerFields || view.world.viewsLocked === LOCKED_SHOWN
      ? view
      : Object.defineProperty(view, name, shown),
  )
  Object.defineProperty(proto, name, {
    get(this: RowView) {
      if (this.world.hidesServerFields && this.world.strict) {
        throw usageError(
          'SERVER_ONLY',
          place,
          FULL_TEXTS && [
            `${place} is a server-only field, but a client read it.`,
            'Read it in the rules, or in a step if ctx.predicting is false. If clients must see it, use ownerOnly or a public field.',
          ],
        )
      }
      return shown.get?.call(this)
    },
    set(this: RowView, value: unknown) {
      if (!this.world.hidesServerFields) shown.set?.call(this, value)
    },
  })
}
