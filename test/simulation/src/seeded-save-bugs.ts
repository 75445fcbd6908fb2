/** Seeded bugs in saving. Each wraps a part of the real code, which knows nothing of them. */
import { SchemaConversion } from '@tickmesh/shared/internal'
import type { SqliteStore } from '../../../server/src/database/sqlite-store.ts'
import { ArrivingCharacters } from '../../../server/src/features/characters/arriving-characters.ts'
import { CharacterValidator } from '../../../server/src/features/characters/character-validator.ts'
import { AbsentShards } from '../../../server/src/features/saves/absent-shards.ts'
import type { Content, Operations, RowChange, Save } from '../../../server/src/store/store-api.ts'
import { piecesOf, rowOf } from '../../../server/src/store/world-pieces.ts'
import { buildOf } from './game/builds.ts'
import { replacing, type SeededBug } from './seeded-bug.ts'
import { mistaken, type SimRules } from './sim-rules.ts'

type Wrapped = Pick<Operations, 'openRun' | 'take' | 'save' | 'addDelivery' | 'history'>

/** Replaces some operations of the database. `change` is called once for each process. */
function withOperations(change: (real: Wrapped, sqlite: SqliteStore, build?: string) => Partial<Wrapped>): SimRules {
  return mistaken('saves', {
    store(sqlite, build) {
      const real = (name: keyof Wrapped) => (given: unknown) => {
        let result: unknown
        sqlite.ask(name, given as never, (answer) => {
          if (answer.ok) result = answer.result
        })
        return result as never
      }
      const changed = change(
        {
          openRun: real('openRun'),
          take: real('take'),
          save: real('save'),
          addDelivery: real('addDelivery'),
          history: real('history'),
        },
        sqlite,
        build,
      )
      return {
        ask(name, given, done) {
          const wrong = changed[name as keyof Wrapped]
          if (wrong === undefined) sqlite.ask(name, given, done)
          else done({ ok: true, result: wrong(given as never) as never })
        },
      }
    },
  })
}

/** Such a save skips the rows that its run no longer holds, instead of failing. */
function withoutHolds(save: Save): Save {
  return { ...save, rows: save.rows.map((row) => ({ ...row, mayBeFree: true, heldAfter: undefined })) }
}

/** The town of `growth` fills at most three pieces, so any later one has a patch. */
function withoutLastPatch(row: RowChange): RowChange {
  const pieces = row.content && piecesOf(row.content)
  return pieces && pieces.count > 3 ? { ...row, content: rowOf({ ...pieces, count: pieces.count - 1 }) } : row
}

/** If only the database has grave faults, players trade the most. */
const DOUBLES = { features: ['saves'], breaks: 'coin doubled', faults: ['reorder'], withinSeeds: 100 } as const
const CLOSES = { features: ['saves'], breaks: 'fence closed a sound match', withinSeeds: 100 } as const

const RELEASES = { features: ['saves', 'versions'], faults: [], shards: 3, withinSeeds: 20 } as const

const EDITS = { features: ['saves', 'operator'], faults: ['crash'], shards: 3, withinSeeds: 20 } as const

const DELIVERIES = { ...EDITS, features: ['saves', 'deliveries'] } as const
const FORGET_RECEIPTS = 'DELETE FROM tickmesh_receipts'

export const SAVE_MISTAKES: readonly SeededBug[] = [
  {
    name: "an operator's change does not compare with what the operator has seen",
    what: 'it brings back coins that the player has traded away since',
    plant: replacing(
      CharacterValidator.prototype,
      'change',
      (real) =>
        function (this: CharacterValidator, stored, changes) {
          const now = (path: unknown) => Object(this.read(stored).data)[String(path)]
          return real.call(
            this,
            stored,
            changes.map((one) => ('from' in one ? { ...one, from: now(one.path) } : one)),
          )
        },
    ),
    rules: withOperations((real, sqlite) => ({
      addDelivery(delivery) {
        const [row] = sqlite.query('SELECT data FROM tickmesh_saved WHERE key = ?', [delivery.owner])
        const [saved, edit] = [JSON.parse(String(row?.data)), JSON.parse(delivery.data)]
        const changes = JSON.parse(edit.changes).map((one: { path: string }) =>
          'from' in one ? { ...one, from: saved[one.path] } : one,
        )
        return real.addDelivery({ ...delivery, data: JSON.stringify({ ...edit, changes: JSON.stringify(changes) }) })
      },
    })),
    ...EDITS,
    firstSeed: 11,
    breaks: 'coin doubled',
  },
  {
    name: "the database forgets the id of an operator's request",
    what: 'a request that arrives twice counts twice',
    rules: withOperations((real, sqlite) => ({
      history(request) {
        sqlite.query(FORGET_RECEIPTS)
        sqlite.query('UPDATE tickmesh_earlier SET edit = NULL')
        return real.history(request)
      },
    })),
    ...EDITS,
    breaks: 'edit counted twice',
  },
  {
    name: 'a handled delivery leaves no receipt',
    what: 'a repeated webhook pays twice',
    rules: withOperations((real, sqlite) => ({
      addDelivery(delivery) {
        sqlite.query(FORGET_RECEIPTS)
        return real.addDelivery(delivery)
      },
    })),
    ...DELIVERIES,
    breaks: 'delivery counted twice',
  },
  {
    name: 'saves have no fence',
    what: 'a late save overwrites a part of a newer one',
    rules: withOperations((real, sqlite) => ({
      save: (save) =>
        real.save({
          ...withoutHolds(save),
          known: sqlite.query('SELECT save FROM tickmesh_runs').map((run) => String(run.save)),
        }),
    })),
    ...DOUBLES,
    firstSeed: 14,
  },
  {
    name: 'a silent run loses only the wanted row, and saves the others',
    what: 'that saves half a trade',
    rules: withOperations((real, sqlite) => ({
      take({ silentMs, ...take }) {
        const silent = 'SELECT id FROM tickmesh_runs WHERE seen_ms + ? <= (SELECT max(seen_ms) FROM tickmesh_runs)'
        if (silentMs !== undefined)
          sqlite.query(`UPDATE tickmesh_saved SET run = NULL WHERE key = ? AND run IN (${silent})`, [
            take.key,
            silentMs,
          ])
        return real.take(take)
      },
      save: (save) => real.save(withoutHolds(save)),
    })),
    ...DOUBLES,
    firstSeed: 20,
  },
  {
    name: "a player who returns gets its character from the room's memory",
    what: 'it may have given its coins away in another room meanwhile',
    rules: withOperations((real) => {
      const memory = new Map<string, Content>()
      return {
        save(save) {
          for (const { key, content } of save.rows)
            if (content?.data) memory.set(`${save.run} ${key}`, { ...content, data: content.data })
          return real.save(save)
        },
        take: (take) => ({ ...real.take(take), ...memory.get(`${take.run} ${take.key}`) }),
      }
    }),
    ...DOUBLES,
    firstSeed: 3,
  },
  {
    name: 'a server gives a new room the id of an earlier run',
    what: 'two rooms then hold the same rows, and neither knows the saves of the other',
    rules: withOperations((real, sqlite) => {
      let id = ''
      return {
        openRun() {
          if (sqlite.query('SELECT id FROM tickmesh_runs WHERE id = ?', [id]).length === 0) id = real.openRun(null)
          return id
        },
      }
    }),
    ...CLOSES,
    firstSeed: 2,
  },
  {
    name: 'a save is sent before its tick is committed',
    what: 'the next owner may not know that save, so the fence closes the match',
    rules: mistaken('saves', {
      started(saves) {
        const forRoom = saves.forRoom.bind(saves)
        saves.forRoom = (parts) => {
          const room = forRoom(parts)
          if (room !== undefined) room.run.committed = room.run.committed.bind(room.run, Number.POSITIVE_INFINITY)
          return room
        }
      },
    }),
    ...CLOSES,
    faults: ['oneway', 'partition'],
    firstSeed: 12,
  },
  {
    name: 'an upgrade leaves the saved fields of players as they are',
    what: 'a player who is online keeps the old value, which is then saved as migrated',
    plant: replacing(
      ArrivingCharacters.prototype,
      'addTo',
      () =>
        function (this: ArrivingCharacters) {
          return this
        },
    ),
    ...RELEASES,
    breaks: 'migration missed a belonging',
  },
  {
    name: 'a build loads a name that it does not know as its first one',
    what: 'after a rollback, the item of the newer release is another one for good',
    rules: withOperations((real, _sqlite, build) => ({
      take(take) {
        const row = real.take(take)
        if (row.kind !== 'taken' || buildOf(build).hasGems) return row
        return { ...row, data: row.data?.replace('"gem"', '"tin"') ?? null }
      },
    })),
    ...RELEASES,
    breaks: 'belonging changed',
    firstSeed: 5,
  },
  {
    name: 'a lasting world drops what a build cannot hold',
    what: 'it is gone when the build before returns',
    plant: replacing(SchemaConversion.prototype, 'isDropped', () => () => true),
    ...RELEASES,
    breaks: 'world lost what was built',
    firstSeed: 5,
  },
  {
    name: 'the database never learns that a shard is absent',
    firstSeed: 3,
    what: 'other rooms then take the rows of a match that will return, so it cannot pay out',
    plant: replacing(
      AbsentShards.prototype,
      'update',
      (real) =>
        function (this: AbsentShards, report) {
          real.call(this, { ...report, number: 0, self: { ...report.self, cluster: report.self.life } })
        },
    ),
    features: ['saves', 'journals'],
    faults: ['late-boot'],
    shards: 3,
    breaks: 'late journal lost its rows',
    withinSeeds: 20,
  },
  {
    name: 'a save names only the pieces of the save before',
    firstSeed: 2,
    what: 'the world is then older than its characters',
    rules: withOperations((real) => ({
      save: ({ rows, ...save }) => real.save({ ...save, rows: rows.map(withoutLastPatch) }),
    })),
    ...DOUBLES,
    features: ['saves', 'growth'],
    withinSeeds: 5,
  },
]
