/** In the last release, a timer's end lasts one tick. A match with timers goes to that release and back, in virtual time. */
import { createLinkPair, Impairment, type Link } from '@tickmesh/shared/internal'
import { Lab } from 'tickmesh/testing/advanced'
import { describe, expect, it } from 'vitest'
import { folderOfRelease, hasLastRelease, LAST_RELEASE } from './last-release/peers.ts'

const PERIOD_TICKS = 4
const LOST = { code: 'CONNECTION_LOST', message: 'the server is down.' } as const

async function load(release: string) {
  const root = release === 'last' ? folderOfRelease(LAST_RELEASE) : new URL('../..', import.meta.url).pathname
  const { defineGame, int, ranOut, timer } = await import(`${root}/shared/src/index.ts`)
  const { RoomHost } = await import(`${root}/server/src/host/room-host.ts`)
  const { joinOver } = await import(`${root}/client-sdk/src/index.ts`)
  /** `once` runs out at the start of the match. The others start again at each end. */
  const count = (hero, name: string) => {
    if (!ranOut(hero, name)) return false
    hero[`${name}Ends`]++
    if (name !== 'once') hero[name] = PERIOD_TICKS / 20
    return true
  }
  const timers = ['once', 'step', 'rules', 'brief'].map((name) => ({ [name]: timer(1), [`${name}Ends`]: int(0, 999) }))
  const predicted: number[] = []
  const step = (hero, _input, ctx) => {
    if (count(hero, 'once') && ctx.predicting) predicted.push(ctx.tick)
    // This end keeps its mark for a while, which the last release would not compute.
    if (ranOut(hero, 'brief')) hero.briefEnds++
    if (count(hero, 'step')) hero.brief = 0.1
  }
  const entities = { hero: { fields: Object.assign({}, ...timers), step } }
  const game = defineGame({ id: 'fuses', edition: 5, tickRate: 20, input: {}, entities })
  const rules = {
    onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat, once: 1, step: 0.2, rules: 0.2 }),
    onTick({ world }) {
      for (const hero of world.hero) count(hero, 'rules')
    },
  }
  return { game, rules, RoomHost, joinOver, predicted }
}

describe.runIf(hasLastRelease).each(['last', 'today'])('a client of the release "%s"', (ofClient) => {
  it.each([0, 1, 2, 3])('sees each end once through deploys and rollbacks (phase %d)', async (phase) => {
    const releases = { last: await load('last'), today: await load('today') }
    const client = await load(ofClient)
    const lab = new Lab({ game: releases.today.game, rules: {}, seed: 1 })
    const { scheduler } = lab
    const [links, records, errors] = [[] as Link[], [] as object[], [] as string[]]
    const standby = { mode: 'inputs', heldTick: Infinity, urls: [], append: (record) => void records.push(record) }
    const start = ({ game, rules, RoomHost }) => {
      const timer = { nowMs: () => scheduler.now(), wakeAt: (ms, run) => scheduler.at(ms, run) }
      const log = ({ level, message }) => void (level === 'error' && errors.push(message))
      return new RoomHost(game, rules, { timer, seed: 1, development: false, log })
    }
    let host = start(releases.last)
    host.runner.openRoom('main', { epoch: [1, 1, 1], created: {}, standby })
    const dial = () => {
      const [near, far] = createLinkPair(scheduler, new Impairment(), new Impairment(), { ordered: true })
      links.push(far)
      host.accept(far)
      return near
    }
    const options = { room: 'main', development: false, redial: async () => dial() }
    const joining = client.joinOver(client.game, dial(), lab.clientHost(60), options)
    await lab.run(2_000)
    const joined = await joining
    const predictions = client.predicted.length
    const endTickOf = (name: string) => {
      const { world, tick } = host.rooms.get('main')
      return tick + Math.round(world.hero.at(0)[name] * 20) - PERIOD_TICKS * world.hero.at(0)[`${name}Ends`]
    }
    const firstEnds = ['step', 'rules'].map(endTickOf)

    for (const [at, release] of [releases.today, releases.last, releases.today].entries()) {
      const [from, room] = [host, host.runner.roomNamed('main')]
      const keyframe = room.backup.keyframe('for-restart')
      records.length = 0
      await lab.run(500)
      while (room.match.tick % PERIOD_TICKS !== phase) await lab.run(25)
      host = start(release)
      const replica = host.runner.openReplica(keyframe)
      for (const record of records) replica.append(record)
      replica.replay(Infinity)
      expect(replica.diverged).toBeUndefined()
      for (const link of links.splice(0)) link.close(LOST)
      from.runner.dropRoom('main', LOST)
      host.runner.restoreRoom('main', { epoch: [1, 2 + at, 1], created: {}, standby, isRestarted: true }, replica)
      await lab.run(3_000)
      expect(['step', 'rules'].map(endTickOf)).toEqual(firstEnds)
      expect(host.rooms.get('main').world.hero.at(0).onceEnds).toBe(1)
    }
    expect([joined.stats.reconnects, errors]).toEqual([3, []])
    expect([predictions > 0, client.predicted.length]).toEqual([true, predictions])
  })
})
