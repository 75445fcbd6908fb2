import type { Room } from '@tickmesh/client'
import { frozen } from '@tickmesh/client/internal'
import type { DeepReadonly, Seat, Shape } from '@tickmesh/shared'
import { type CompiledGame, copyPlain } from '@tickmesh/shared/internal'

/** A client that is not among the players gets the declared attributes, as a copy, because they are the author's object. */
export function ownAttributesOf<S extends Shape>(
  { players }: Pick<Room<S>, 'players'>,
  seat: Seat,
  { playerAttributes }: Pick<CompiledGame, 'playerAttributes'>,
): DeepReadonly<S['playerAttributes']> {
  return players.get(seat)?.attributes ?? (frozen(copyPlain(playerAttributes)) as DeepReadonly<S['playerAttributes']>)
}
