/**
 * For all runs whose rooms save. The database may refuse a running match only if its save session was deleted, the match was
 * set back, or a backup was restored.
 */
import type { SaveSession } from '../../../../../server/src/features/saves/save-session.ts'
import { matchKey } from '../../play/excuses.ts'
import type { SimDatabase } from '../../sim-database.ts'
import type { Feature } from '../feature.ts'
import type { FeatureContext } from '../feature-context.ts'

export class Fence {
  roomsFenced = 0
  /** Maps the rules' `room` object to its save session. */
  readonly runs = new WeakMap<object, SaveSession>()
  /** Merge this into the feature that makes rooms save. */
  readonly feature: Feature
  /** Runs whose room has ended. A standby may end it once more, and only one of the last saves counts. */
  readonly #ended = new Set<string>()
  readonly #sessions: { readonly key: string; readonly run: SaveSession }[] = []
  readonly #stage: FeatureContext
  readonly #database: SimDatabase

  constructor(stage: FeatureContext, onFenced?: (room: string) => void) {
    if (stage.database === undefined) throw new Error('this feature needs a database.')
    this.#stage = stage
    this.#database = stage.database
    this.feature = {
      expectedErrors: ['run-lost'],
      began: ({ id, match, saves, forRules }) => {
        if (saves === undefined) return
        this.runs.set(forRules, saves.run)
        this.#sessions.push({ key: matchKey(id, match.seeds.publicSeed), run: saves.run })
      },
      host: ({ options, roomNamed }) => ({
        log: (line) => {
          options.log(line)
          const room = line.event === 'run-lost' ? roomNamed(line.room ?? '') : undefined
          if (room === undefined) return
          const run = room.saves?.run.id ?? ''
          this.roomsFenced++
          for (const { id } of room.seats.players) stage.dismissed.add(id)
          if (!this.mayGoBack(run) && !this.#ended.has(run))
            stage.accuse('fence closed a sound match', `${room.id}: ${run} was neither deleted nor set back`)
          onFenced?.(room.id)
        },
      }),
      rules: () => ({
        onDispose: (room) => {
          const run = this.runs.get(room)
          if (run?.id !== undefined && run.state !== 'lost') this.#ended.add(run.id)
        },
      }),
    }
  }

  mayGoBack(run: string): boolean {
    const { runsSetBack, excuses } = this.#stage.matches
    return (
      [this.#database.deleted, this.#database.undone, runsSetBack].some((all) => all.has(run)) ||
      this.#sessions.some((one) => one.run.id === run && excuses.for(one.key, 'saves') !== undefined)
    )
  }

  /** Call this after the faults. A session misses its refusal if another process has sent the last save. */
  excuseRefused(): void {
    for (const { key, run } of this.#sessions) {
      const { id = '', state } = run
      const isRefused = state === 'lost' || (this.#ended.has(id) && this.#database.refused.has(id))
      if (isRefused && this.mayGoBack(id)) this.#stage.matches.excuses.add(key, 'refused by the database')
    }
  }
}
