/** Continues a recorded match of another version of the game in a room, as an upgrade would. For authors' tests. */
import {
  type GameDescription,
  packDowngrade,
  packedLevelOf,
  type Replica,
  runToCompletion,
} from '@tickmesh/shared/internal'
import { ArrivingCharacters } from '../features/characters/arriving-characters.ts'
import type { Definition } from '../features/characters/character-data.ts'
import { functionsOf } from '../room/api/check-rules.ts'
import { ReplicaStateTables } from '../room/backup/replica-state-tables.ts'
import { type NextVersion, upgradeReplica } from '../room/backup/upgrade-room.ts'
import type { MemoryStore } from '../store/memory-store.ts'
import { playerKey } from '../store/row-key.ts'
import type { RoomRunner } from './room-runner.ts'

export interface RecordedMatch {
  readonly room: string
  readonly from: GameDescription
  /** The match at the tick after which it continues. It is only read. */
  readonly match: Replica
  /** In a rollback: the rules of the recorded version, for their `upgrade.back`. */
  readonly fromRules: object | undefined
  /** The store of the host. With it, each player gets a new character, if the rules declare a character. */
  readonly database?: MemoryStore
}

/**
 * Returns a resume token for each player. Recordings have no timers, effects, options or identities, so the room has none.
 * Throws UpgradeRefusal if the match does not fit.
 */
export function resumeRecording(
  host: { readonly game: NextVersion['game']; readonly runner: Pick<RoomRunner, 'restoreRoom'> },
  rules: object,
  { room: id, from, match, fromRules = {}, database }: RecordedMatch,
): string[] {
  const { game, world } = match.sim
  const stateTables = new ReplicaStateTables()
  const { character }: { character?: { definition: Definition } } = rules
  const players = [...match.book.players.values()]
  for (const { seat, id } of players)
    stateTables.apply([['who', seat, { id, ...(character && { identity: { id, isGuest: true } }) }]])
  if (character && database) giveCharacters(stateTables, database, character.definition, players)
  const head = {
    ...{ game: game.id, schema: game.schemaHash, tickRate: game.tickRate, worldInts: game.worldInts },
    ...{ historyTicks: 1, publicSeed: world.seed, created: {} },
  }
  const { back, renamedFrom } = functionsOf(fromRules)
  const origin = { from, renamedFrom, back: back && packDowngrade(match, back), level: packedLevelOf(world)?.bytes }
  const replica = runToCompletion(
    upgradeReplica({ game: host.game, rules, ArrivingCharacters }, origin, { head, match, stateTables }),
  )
  const room = host.runner.restoreRoom(id, { epoch: [1, 1, 1], created: {} }, replica)
  return room.seats.players.flatMap(({ who }) => who.pass?.nextSecret() ?? [])
}

function giveCharacters(
  replicaStateTables: ReplicaStateTables,
  database: MemoryStore,
  definition: Definition,
  players: readonly { readonly id: string }[],
): void {
  const { name = 'main', migrations = [] } = definition
  database.ask('openRun', null, (opened) => {
    if (!opened.ok) return
    replicaStateTables.apply([['run', opened.result, ['']]])
    for (const { id: account } of players) {
      const key = playerKey(name, account)
      database.ask('take', { run: opened.result, key, account }, (answer) => {
        if (answer.ok && answer.result.kind === 'taken')
          replicaStateTables.apply([['row', key, answer.result.hold, migrations.length, '{}', false]])
      })
    }
  })
}
