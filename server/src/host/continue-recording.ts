/** Continues a recorded match of another version of the game in a room, as an upgrade would. For authors' tests. */
import type { GameDescription, Replica } from '@tickmesh/shared/internal'
import { SessionLedger } from '../room/backup/session-ledger.ts'
import { type NextVersion, upgradeReplica } from '../room/backup/upgrade-room.ts'
import type { RoomRunner } from './room-runner.ts'

export interface RecordedMatch {
  readonly room: string
  readonly from: GameDescription
  /** The match at the tick after which it continues. It is only read. */
  readonly match: Replica
  readonly secretSeed: number
}

/**
 * Returns a resume token for each player. Recordings have no timers, effects, options or identities, so the room has none.
 * Throws UpgradeRefusal if the match does not fit.
 */
export function continueRecording(
  host: { readonly game: NextVersion['game']; readonly runner: Pick<RoomRunner, 'restoreRoom'> },
  rules: object,
  { room: id, from, match, secretSeed }: RecordedMatch,
): string[] {
  const { game, world } = match.sim
  const ledger = new SessionLedger(game.maxPlayers)
  for (const player of match.book.players.values()) ledger.apply([['who', player.seat, { id: player.id }]])
  const head = {
    ...{ game: game.id, schema: game.schemaHash, build: '', tickRate: game.tickRate, worldInts: game.worldInts },
    ...{ historyTicks: 1, secretSeed, publicSeed: world.seed, created: {} },
  }
  const replica = upgradeReplica({ game: host.game, rules }, from, { head, match, ledger })
  const room = host.runner.restoreRoom(id, { epoch: [1, 1, 1], created: {} }, replica)
  return room.seats.players.flatMap(({ who }) => who.pass?.nextSecret() ?? [])
}
