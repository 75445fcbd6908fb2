/** Compares the messages that a game declares with the size that a server accepts. */
import { NetError } from '@tickmesh/shared'
import { type CompiledGame, checkedSizeOf } from '@tickmesh/shared/internal'
import type { Limits } from './limits.ts'

/** Throws BAD_ARGUMENT if the server would disconnect a player for a request, list or bytes that the game allows. */
export function checkMessageSizes({ toServer }: CompiledGame, { maxMessageBytes }: Limits): void {
  for (const { name, fields } of toServer) {
    const bytes = checkedSizeOf(fields.map(({ field }) => field))?.bytes ?? 0
    if (bytes > maxMessageBytes)
      throw new NetError(
        'BAD_ARGUMENT',
        `the message "${name}" can have ${bytes} bytes, but limits.maxMessageBytes is ${maxMessageBytes}.`,
        'Raise the limit, or declare the message shorter.',
      )
  }
}
