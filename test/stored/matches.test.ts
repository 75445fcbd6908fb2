/**
 * Opens the files that `record/matches.ts` and `record/recordings.ts` have stored. A match's name says with which edition
 * it was played. In 0.5.0 to 0.8.0, none meant 2. Today's games name none.
 */
import { VirtualScheduler } from '@tickmesh/shared/internal'
import { openJournal, Replay, type Rules } from 'tickmesh'
import { testUpgrade } from 'tickmesh/testing'
import { assert, describe, expect, it, onTestFinished } from 'vitest'
import { DevMatches } from '../../server/src/dev/dev-matches.ts'
import { RoomHost } from '../../server/src/host/room-host.ts'
import { unpackCrash } from '../../server/src/journal/crash-file.ts'
import type { Log } from '../../server/src/log/log-line.ts'
import { type Files, keepingLab } from './keeping-lab.ts'
import {
  BUILD,
  loadProgram,
  type MatchFacts,
  type Moment,
  momentOf,
  type Program,
  ROOM,
  replayRecording,
} from './match-facts.ts'
import { listStored, readStored } from './stored-files.ts'

/** One match for each edition's way to compute a tick. The others are long tests. */
const QUICK = ['hills-edition-1', 'barge', 'ferry-edition-3', 'dice-edition-4', 'gallery-edition-5']

const MATCHES = listStored('matches').map(({ release, name }) => {
  const read = (file: string) => readStored(release, `matches/${name}/${file}`)
  const facts: MatchFacts = JSON.parse(read('facts.json.gz').toString())
  const load = (build = BUILD) => loadProgram(name.replace(/-edition-\d$/, ''), { build }, build === BUILD)
  const options = release === '0.8.0' && QUICK.includes(name) ? {} : { tags: ['long'] }
  return { title: `${name} of ${release}`, release, name, read, facts, load, options }
})

/** Starts a server on these files, and runs it until it has restored the room. */
async function resume({ game, rules }: Program, stored: Files) {
  let restored: Moment | undefined
  const onRestore: Rules['onRestore'] = (room) => {
    // The hook runs at the start of the next tick.
    restored = { ...momentOf(game, room, room.world), tick: room.tick - 1 }
  }
  const server = keepingLab({ game, rules: { ...rules, onRestore } }, stored)
  const { lab, keeper, problems } = server
  onTestFinished(() => lab.host.close())
  void keeper.resumeStored()
  await lab.runUntil(() => restored !== undefined, 10_000)
  // The room has waited for its former players.
  expect(problems.splice(0).filter((problem) => !problem.startsWith('timeline-shifted'))).toEqual([])
  return { ...server, restored }
}

for (const { title, release, name, read, facts, load, options } of MATCHES)
  describe(title, () => {
    it('its recording replays every tick, with the same events and last world', options, async () => {
      const { game } = await load()
      expect(replayRecording(game, read('match.tickmesh.gz'))).toEqual(facts.recording)
    })

    it('its recording can seek, and tests an upgrade', { tags: ['long'] }, async () => {
      const [{ game: from }, { game, rules }] = [await load(), await load('edited')]
      const recordings = [read('match.tickmesh.gz')]
      const replay = new Replay(openJournal(read('match.tickmesh.gz'), from))
      for (const tick of [replay.lastTick, 50, replay.lastTick]) replay.seek(tick)
      expect(momentOf(from, replay, replay.world.byName)).toEqual(facts.recording.last)
      const result = await testUpgrade(game, rules, { from, recordings, times: 2, playMs: 200 })
      expect(result).toEqual({ tried: 2, failed: 0, failures: [] })
    })

    const { killed, crashed, cause } = facts
    if (killed === undefined) return
    const journalFiles = (): Files => {
      const names = listStored(`matches/${name}`).filter(
        (file) => file.release === release && file.name.startsWith(ROOM),
      )
      return new Map(names.map((file) => [file.name.replace(/\.gz$/, ''), read(file.name)]))
    }

    it(
      "a killed server's match resumes whole despite `upgrade: false`, and again after the next kill",
      options,
      async () => {
        const { game, rules } = await load()
        const program = { game, rules: { ...rules, upgrade: false } }
        const { lab, restored, files, problems } = await resume(program, journalFiles())
        expect(restored).toEqual(killed)

        const client = await lab.join({ path: { rttMs: 20 }, displayHz: 0, sample: () => ({ move: { x: 1, y: 0 } }) })
        const room = lab.host.rooms.get(ROOM)
        assert(room !== undefined)
        const moments: Moment[] = []
        for (let turn = 0; turn < 60; turn++) {
          if (turn % 10 === 0) client.press('act' as never)
          await lab.run(10)
          moments[room.tick] = momentOf(game, room, room.world)
        }
        expect(problems).toEqual([])
        // A journal may lack the last few ticks.
        const again = (await resume(program, files())).restored
        assert(again !== undefined)
        expect(again).toEqual(moments[again.tick])
      },
    )

    if (name === 'dice' || name === 'hills-edition-1')
      it("the rules' `upgrade` converts its match only in another build", options, async () => {
        const callsIn = async (build: string) => {
          const { game, rules } = await load(build)
          let calls = 0
          function level(old: object) {
            calls++
            return old
          }
          const upgrade = { entities: { hero: () => void calls++ }, level }
          await resume({ game, rules: { ...rules, upgrade } } as Program, journalFiles())
          return calls
        }
        expect(await callsIn(BUILD)).toBe(0)
        expect(await callsIn('edited')).toBeGreaterThan(0)
      })

    it("a killed server's match resumes whole in another build", { tags: ['long'] }, async () => {
      expect((await resume(await load('edited'), journalFiles())).restored).toEqual(killed)
    })

    it('its crash file opens before the failed tick, which then throws again', options, async () => {
      const { game, rules } = await load()
      const lines: string[] = []
      const log: Log = ({ message }) => void lines.push(message)
      const time = new VirtualScheduler()
      const timer = { nowMs: () => time.now(), wakeAt: (ms: number, run: () => void) => time.at(ms, run) }
      const dev = new DevMatches(unpackCrash(read('match.crash'), title))
      const { hostOptions } = dev.keep({ host: () => host, database: undefined, timer, log })
      const host: RoomHost = new RoomHost(game, rules, { timer, log, seed: 1, ...hostOptions })
      onTestFinished(() => host.close())
      expect(await dev.replay?.open()).toEqual([1, 2, 3])
      const room = host.rooms.get(ROOM)
      assert(room !== undefined)
      expect(momentOf(game, room, room.world)).toEqual(crashed)
      void dev.replay?.play()
      time.runUntil(300)
      expect(lines.join('\n')).toContain(cause?.replace('Error: ', ''))
    })
  })
