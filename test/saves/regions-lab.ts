/** Servers of several regions in virtual time, over one database. Running one of them runs all. */
import { SeededRandom } from '@tickmesh/shared'
import { VirtualScheduler } from '@tickmesh/shared/internal'
import type { Game, Rules, Shape } from 'tickmesh'
import { Lab } from 'tickmesh/testing/advanced'
import { Saves } from '../../server/src/features/saves/saves.ts'
import type { LogLine } from '../../server/src/log/log-line.ts'
import { MemoryStore } from '../../server/src/store/memory-store.ts'
import type { Store } from '../../server/src/store/store-api.ts'

const STEP_MS = 5

export function regionsLab<S extends Shape>(game: Game<S>, usualRules: Rules<S>) {
  const clock = new VirtualScheduler()
  const timer = { nowMs: () => clock.now(), wakeAt: (timeMs: number, run: () => void) => clock.at(timeMs, run) }
  const memory = new MemoryStore(timer.nowMs)
  const labs = new Set<Lab<S>>()
  const ids = new SeededRandom(1)

  async function run(ms: number): Promise<void> {
    for (let passed = 0; passed < ms; passed += STEP_MS) {
      for (const one of [clock, ...[...labs].map(({ scheduler }) => scheduler)]) one.runUntil(one.now() + STEP_MS)
      await Promise.resolve()
    }
  }

  /** Joins that wait at the same time share their steps. */
  let step: Promise<void> | undefined
  class RegionLab extends Lab<S> {
    override run(): Promise<void> {
      step ??= run(STEP_MS).then(() => {
        step = undefined
      })
      return step
    }
  }

  /** A store whose every request takes one round trip. */
  const away = (rttMs: number): Store => ({
    ask(name, given, done) {
      const later = (work: () => void) => void clock.at(clock.now() + rttMs / 2, work)
      later(() => memory.ask(name, given, (answer) => later(() => done(answer))))
    },
  })

  interface Setup {
    readonly store: Store
    readonly rules: Rules<S>
    readonly hasGuests: boolean
  }

  function start(region: string | undefined, options: Partial<Setup> = {}) {
    const { store, rules, hasGuests }: Setup = { store: away(10), rules: usualRules, hasGuests: false, ...options }
    const lines: LogLine[] = []
    const log = (line: LogLine) => void lines.push(line)
    const asked: string[] = []
    let isAlive = true
    const ask: Store['ask'] = (name, given, done) => void (isAlive && asked.push(name) && store.ask(name, given, done))
    const saves = new Saves({ store: { ask }, timer, log, entropy: () => ids.uint32(), region })
    const accounts = hasGuests ? {} : { authenticate: ({ auth }: { auth?: string | undefined }) => auth }
    const lab = new RegionLab({
      seed: ids.uint32(),
      game,
      rules,
      log,
      saves,
      development: false,
      roomIdleMs: 300,
      spectators: { minDelayMs: 0 },
      ...accounts,
    })
    labs.add(lab)
    return {
      lab,
      saves,
      asked,
      events: () => lines.map(({ event }) => event),
      async join(auth: string, room = 'main', more: object = {}) {
        const page = await lab.join({ auth, room, path: { rttMs: 20 }, displayHz: 0, ...more })
        const closed: string[] = []
        page.onClose(({ code }) => closed.push(code))
        return { page, closed }
      },
      room(id = 'main') {
        const room = lab.host.rooms.get(id)
        if (room === undefined) throw new Error(`the room ${id} does not run in ${region}`)
        return room
      },
      crash() {
        isAlive = false
        labs.delete(lab)
      },
    }
  }

  return { clock, memory, run, away, start }
}
