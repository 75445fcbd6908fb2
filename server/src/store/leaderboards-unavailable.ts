import { NetError } from '@tickmesh/shared'

export function noLeaderboards(): NetError {
  const remedy = 'Give the rules a `character` with `boards`, or the lobby `queues`.'
  return new NetError('BAD_STATE', 'this server has no database, so it has no leaderboards.', remedy)
}
