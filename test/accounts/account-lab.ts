/** Hosts in virtual time that share a database, which can be away. */
import { type ClientHost, type JoinOptions, joinThrough, spectateOver } from '@tickmesh/client'
import { type HostOptions, RoomHost } from '@tickmesh/server/host'
import { MemoryStore, Saves, type Store } from '@tickmesh/server/memory-saves'
import { createLinkPair, type Link, VirtualScheduler } from '@tickmesh/shared/internal'
import { defineGame, defineRules } from 'tickmesh'

export const game = defineGame({ id: 'accounts', input: {}, entities: {} })

export function accountLab() {
  const time = new VirtualScheduler()
  const timer = { nowMs: () => time.now(), wakeAt: (ms: number, run: () => void) => time.at(ms, run) }
  const memory = new MemoryStore(timer.nowMs)
  const database = { isAway: false, requests: 0 }
  const store: Store = {
    ask(name, given, done) {
      database.requests++
      if (database.isAway) done({ ok: false, problem: 'off' })
      else memory.ask(name, given, done)
    },
  }
  const client = { now: timer.nowMs, at: timer.wakeAt, requestFrame: undefined, isAway: () => false, random: () => 0.5 }
  let seed = 0

  async function run(ms: number, isDone = () => false): Promise<void> {
    for (let spent = 0; spent < ms && !isDone(); spent += 20) {
      time.runUntil(time.now() + 20)
      await new Promise(setImmediate)
    }
  }

  async function get<Result>(promise: Promise<Result>): Promise<Result> {
    const ends: unknown[] = []
    void Promise.allSettled([promise]).then((end) => ends.push(end))
    await run(20_000, () => ends.length > 0)
    return promise
  }

  function start(options: Partial<HostOptions> = {}) {
    const identities: unknown[] = []
    const leaves: string[] = []
    const links: Link[] = []
    const rules = defineRules(game, {
      onJoin: (_room, { identity }) => void identities.push(identity),
      onLeave: (_room, _player, { code }) => void leaves.push(code),
    })
    const saves = new Saves({ store, timer, log: () => {}, entropy: () => ++seed })
    const host = new RoomHost(game, rules, { timer, saves, seed: ++seed, spectators: {}, ...options })
    const network = { address: '203.0.113.7', isCut: false }
    const connect = (): Link => {
      if (network.isCut) throw new Error('no network')
      const [near, far] = createLinkPair(time, { delayMs: 5 }, { delayMs: 5 })
      host.accept(far, { address: network.address })
      links.push(near)
      return near
    }
    const url = `ws://server-${seed}`
    type Who = Pick<JoinOptions<never>, 'auth' | 'guest' | 'localPlayer' | 'room'>
    return {
      ...{ host, saves, identities, leaves, links, network },
      join: (who: Who = {}, page?: ClientHost['page']) =>
        joinThrough(game, url, { ...client, page }, async () => connect(), { ...who, timeoutMs: 4_400 }),
      spectate: (who: Who) => spectateOver(game, connect(), client, who),
    }
  }

  return { database, run, get, start }
}
