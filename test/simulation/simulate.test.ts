/**
 * Tests the simulation of a cluster: the real code keeps all invariants, a run can be repeated exactly, and the
 * simulation finds bugs that are put in on purpose. `npm run simulate -- --runs 1000` plays a thousand seeds.
 */
import { describe, expect, it } from 'vitest'
import { searchSeeds } from '../../scripts/rigs/rounds.ts'
import { expectFound } from './finding-bugs.ts'
import { FAULTS, parseFaults } from './src/fault-names.ts'
import { ownerOf } from './src/play/owners.ts'
import { runSimulation } from './src/run.ts'
import { PLANTED } from './src/seeded-bugs.ts'
import { replayCommand, settingsOf } from './src/seeds.ts'

const anything = {
  shards: undefined,
  minutes: undefined,
  faults: FAULTS,
  features: ['lists', 'timers', 'effects', 'spawns'],
} as const

describe('a simulated cluster', () => {
  it.each(searchSeeds(3, 3, 20))(
    'keeps all invariants during faults, and recovers afterwards: seed %i',
    { tags: ['long'] },
    async (seed) => {
      const result = await runSimulation(settingsOf(seed, anything))
      expect(result.violations, result.lastEvents.join('\n')).toEqual([])
      expect(result.healedMs).toBeDefined()
      expect(result.faults).toBeGreaterThan(10)
      expect(result.views).toBeGreaterThan(3)
      expect(result.roomTicks).toBeGreaterThan(500)
    },
  )

  it('keeps all invariants with rooms that rest, and takes a resting room over', { tags: ['long'] }, async () => {
    const result = await runSimulation({
      ...settingsOf(1, { shards: 3, minutes: 0.5, faults: ['duplicate'], features: ['timers', 'rest'] }),
      script: function crashInRest(run) {
        const { time, machines, play } = run
        const owner = ownerOf(machines, 'match-1')
        if (play.stage.roomOf('match-1')?.stats.isResting !== true) time.at(time.now() + 100, () => crashInRest(run))
        else time.at(time.now() + 200, () => owner?.crash('crashes'))
      },
    })
    expect(result.violations, result.lastEvents.join('\n')).toEqual([])
    expect(result.ticksSkipped).toBeGreaterThan(50)
    expect(result.restsTakenOver).toBeGreaterThan(0)
  })

  it.each([
    ['one of three shards is', 3, false, { slow: 1, turnMs: 1_000 }],
    ['two shards with an authority are', 2, true, { slow: 2, turnMs: 700 }],
    ['one of seven shards is', 7, false, { slow: 1, turnMs: 1_000 }],
  ])(
    'removes no shard, and loses no seat or press, while %s slow',
    { tags: ['long'] },
    async (_, shards, hasAuthority, how) => {
      const result = await runSimulation({
        ...settingsOf(1, { shards, hasAuthority, minutes: 0.55, faults: [], features: [] }),
        script: ({ time, machines, play }) =>
          time.at(9_000, () => {
            const owner = ownerOf(machines, 'match-1')
            for (const machine of how.slow === 1 ? [owner] : machines) machine?.slowDown(12_000, how.turnMs)
            const state = () => [machines.map(({ boot }) => boot), play.stage.players.map(({ page }) => page?.id)]
            const before = state()
            // A planned move may take the room off its slow shard. Pages do not notice that, but count a reconnect.
            const noticed: string[] = []
            for (const { room } of play.stage.pages()) room.onConnection((now) => void noticed.push(now.state))
            time.at(22_500, () => {
              expect([state(), noticed]).toEqual([before, []])
              for (const { room } of play.stage.pages())
                expect(room.stats).toMatchObject({ droppedPresses: 0, refusedPresses: 0 })
            })
          }),
      })
      expect(result.violations, result.lastEvents.join('\n')).toEqual([])
      // A run with an authority ends with a trial, which kills a shard.
      expect(result).toMatchObject({ matchesLost: 0, pressesLost: 0, failovers: hasAuthority ? 1 : 0 })
    },
  )

  it('keeps its membership and runs every room when nothing fails', { tags: ['long'] }, async () => {
    const result = await runSimulation(settingsOf(7, { ...anything, minutes: 0.5, faults: [] }))
    expect(result.violations).toEqual([])
    expect(result.views).toBeLessThan(4)
    expect(result.framesRefused).toBe(0)
    expect(result.answers.lost ?? 0).toBe(0)
  })

  it('lets players in when the seats that a crash has left kept are free again', { tags: ['long'] }, async () => {
    const result = await runSimulation({
      ...settingsOf(1, { shards: 3, minutes: 0.4, faults: ['duplicate'], features: [] }),
      // The owner dies before it hears that the players leave.
      script({ time, machines, play }) {
        for (const atMs of [5_000, 10_000])
          time.at(atMs, () => {
            const owner = ownerOf(machines, 'match-1')
            for (const player of play.stage.players) player.goTo('match-1')
            owner?.crash('crashes')
            owner?.start()
          })
      },
    })
    expect(result.violations).toEqual([])
    expect(result.healedMs).toBeGreaterThan(100_000)
  })

  it('counts a match as lost if its shard is cut off while the others found a new cluster', {
    tags: ['long'],
  }, async () => {
    const result = await runSimulation({
      ...settingsOf(1, { ...anything, shards: 3, faults: ['duplicate'] }),
      script: ({ time, network, machines, play }) =>
        time.at(6_000, () => {
          const owner = machines.findIndex(({ process }) => process?.played.running.has('match-1'))
          const others = machines.slice(0, 3).filter(({ index }) => index !== owner)
          for (const place of [...others.map(({ index }) => index), ...play.places]) {
            network.cut(owner, place)
            network.cut(place, owner)
          }
          for (const machine of others) {
            machine.crash('crashes')
            machine.start()
          }
        }),
    })
    expect(result.violations).toEqual([])
    expect(result.matchesLost).toBeGreaterThan(0)
  })

  it('has the same trace for the same seed, and another for another seed', { tags: ['long'] }, async () => {
    const short = { ...anything, shards: 3, minutes: 0.4 }
    const first = await runSimulation(settingsOf(11, short))
    const again = await runSimulation(settingsOf(11, short))
    expect(again).toEqual(first)
    expect((await runSimulation(settingsOf(12, short))).traceHash).not.toBe(first.traceHash)
  })

  const FOUND_FASTEST = PLANTED[5]
  for (const mistake of PLANTED) {
    it(`finds the seeded bug that ${mistake.name}`, mistake === FOUND_FASTEST ? {} : { tags: ['long'] }, () =>
      expectFound(mistake),
    )
  }

  it('has at least ten seeded bugs to find', () => {
    expect(new Set(PLANTED.map(({ name }) => name)).size).toBeGreaterThanOrEqual(10)
  })

  it('prints the command that repeats a seed, and refuses unknown faults', () => {
    expect(replayCommand(settingsOf(4, anything))).toBe(
      'npm run simulate -- --seed 4 --shards 7 --minutes 0.65 --faults all --features lists,timers,effects,spawns',
    )
    expect(replayCommand(settingsOf(5, { ...anything, faults: parseFaults('hang,drift') }))).toContain(
      '--faults hang,drift',
    )
    expect(parseFaults('none')).toEqual([])
    expect(() => parseFaults('hang,earthquake')).toThrow(/unknown name "earthquake"/)
  })
})
