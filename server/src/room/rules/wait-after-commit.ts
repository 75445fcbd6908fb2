/** A wait of the rules, such as `room.save()`. It begins when their call commits, so that it covers the call's changes. */
import { NetError } from '@tickmesh/shared'
import type { Transaction } from '../match/transaction.ts'

class Wait extends Promise<void> {
  static override readonly [Symbol.species] = Promise
  onUse: (() => void) | undefined = undefined
}

/** Both `await` and `return` read this property of a subclass at once. */
const USED_PROPERTY = 'then'
Reflect.defineProperty(Wait.prototype, USED_PROPERTY, {
  get(this: Wait) {
    this.onUse?.()
    return Promise.prototype.then
  },
})

/** Calls `onUse` if the rules wait for the result before their call commits. */
export function waitAfterCommit(
  transaction: Transaction,
  begin: () => Promise<void>,
  onUse?: () => void,
): Promise<void> {
  const isInCall = transaction.enter()
  const wait = new Wait((resolve, reject) => {
    transaction.onCommit(() => void begin().then(resolve, reject))
    transaction.onUndo(() => reject(new NetError('BAD_STATE', 'the call that waited for this is undone.', '')))
  })
  // Rules may call this without waiting. A failure must not end the process then.
  wait.catch(() => {})
  const end = (): void => {
    wait.onUse = undefined
  }
  if (isInCall) wait.onUse = onUse
  transaction.onCommit(end)
  transaction.onUndo(end)
  return wait
}
