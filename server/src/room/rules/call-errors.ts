/** The errors for code that breaks the rule that only synchronous calls change a room. */
import { NetError } from '@tickmesh/shared'

/** The error gets the stack of `firstWrite`, so that it names the line to move. */
export function wroteBeforeAwaitError(firstWrite: Error | undefined): NetError {
  const error = new NetError(
    'BAD_STATE',
    'the function changed the room and returned a promise, but only synchronous code can change a room.',
    'Read and wait first, and return the function that writes: `const profile = await load(id); return () => room.spawn(…)`. To respond after a save, call room.save(), and neither await nor return it.',
  )
  if (firstWrite?.stack !== undefined) error.stack = firstWrite.stack.replace(/^.*/, () => String(error))
  return error
}

export function returnedFunctionError(): NetError {
  return new NetError(
    'BAD_ARGUMENT',
    'the function returned a function, but only an `async` rule can do that.',
    'Write to the room directly, and return nothing.',
  )
}

export function roomEndedBeforeHookError(): NetError {
  return new NetError(
    'BAD_STATE',
    'the room had ended when this hook began, so the function that it returned after waiting cannot run.',
    'Remove `async`, and write directly. Wait in an effect instead: room.effect(name, data).',
  )
}

export function mustNotWaitError(name: string, remedy: string): NetError {
  return new NetError('BAD_STATE', `${name} returned a promise, but it must finish at once.`, remedy)
}

/** `isOver` is false while the room is stopped for a migration, which can still fail. */
export function roomIsGoneError(isOver: boolean): NetError {
  const remedy = 'Use the `room` of the next `onCreate` or `onRestore`, or reach a player with `accounts.deliver`.'
  const problem = `room.call changes nothing, because the room ${isOver ? 'has ended or moved' : 'is moving'}.`
  return new NetError(isOver ? 'BAD_STATE' : 'NOT_READY', problem, remedy)
}
