/** Tests the parts of the bench `peers` that judge: the check of moves, the verdict, the search and the table. */
import { fileURLToPath } from 'node:url'
import { describe, expect, it } from 'vitest'
import { lockViolations } from '../../scripts/package/lock-file.ts'
import { PEERS_FOLDER } from '../src/harness/peers-folder.ts'
import { type Played, problemOf, type Turn, turnOf } from '../src/peers/measurement.ts'
import { MovementMonitor } from '../src/peers/movement-monitor.ts'
import { markdownTable, standingOf } from '../src/peers/standings.ts'

/** Two players who know each other. The framework calls them 'a' and 'b'. */
function twoPlayers(): MovementMonitor {
  const watch = new MovementMonitor(2)
  watch.saw(0, 'b', watch.firstAim(1), 0, 0, 0)
  watch.saw(1, 'a', watch.firstAim(0), 0, 0, 0)
  return watch
}

describe('the check of moves', () => {
  it('knows all players once each has seen the first aim of each other one', () => {
    const watch = new MovementMonitor(2)
    watch.saw(0, 'a', watch.firstAim(0), 0, 0, 0)
    watch.saw(0, 'b', 512, 0, 0, 0)
    watch.saw(1, 'a', watch.firstAim(0), 0, 0, 0)
    expect(watch.allKnown).toBe(false)
    watch.saw(0, 'b', watch.firstAim(1), 0, 0, 0)
    expect(watch.allKnown).toBe(true)
  })

  it('measures the age of a move by the first state that contains it or a later move', () => {
    const watch = twoPlayers()
    for (const [move, aim] of [10, 13, 20].entries()) watch.sent(0, aim, 100 + 50 * move)
    watch.saw(1, 'a', 10, 1, 0, 130)
    watch.saw(1, 'a', 10, 2, 0, 180)
    watch.saw(1, 'a', 20, 3, 0, 240)
    expect(watch.between(100, 300)).toMatchObject({ agesMs: [30, 90, 40], unseen: 0 })
    expect(watch.between(150, 200).agesMs).toEqual([90])
  })

  it('counts moves as unseen if the states stand still, also when the aim has come round again', () => {
    const watch = twoPlayers()
    for (const [move, aim] of [10, 500, 10].entries()) watch.sent(0, aim, 100 + 50 * move)
    watch.saw(1, 'a', 10, 1, 0, 130)
    watch.saw(1, 'a', 10, 1, 0, 230)
    watch.saw(1, 'a', 777, 1, 0, 280)
    expect(watch.between(0, 300)).toMatchObject({ agesMs: [30], unseen: 2 })
  })

  it("does not take a player for another one when its aim passes the other's first aim", () => {
    const watch = twoPlayers()
    watch.sent(1, 10, 100)
    watch.saw(0, 'a', watch.firstAim(1), 0, 0, 110)
    watch.saw(0, 'b', 10, 0, 0, 120)
    expect(watch.between(0, 300)).toMatchObject({ agesMs: [20], unseen: 0 })
  })

  it('counts the players who see aims change, but no places', () => {
    const watch = twoPlayers()
    watch.saw(0, 'b', 10, 0, 0, 120)
    watch.saw(1, 'a', 10, 0, 5, 120)
    expect(watch.between(100, 300).sawNoMotion).toBe(1)
    expect(watch.between(200, 300).sawNoMotion).toBe(2)
  })
})

/** Two seconds of 100 players at 20 Hz in which nothing is missing. */
function turn(changes: Partial<Played> = {}, cpuMicros = 120_000, clientTicks = 4000): Turn {
  const server = { cpuMicros, wallMs: 2000, roomTicks: 250, clientTicks, rssMb: 80, rooms: 7, players: 100 }
  return turnOf(
    20,
    { ...server, tickLatenessP99Ms: 2 },
    {
      players: 100,
      wallMs: 2000,
      cpuMicros: 0,
      clientsBusyShare: 0.4,
      states: 4000,
      inputs: 4000,
      bytesPerClient: 2400,
      ...seen(),
      ...changes,
    },
  )
}

function seen(agesMs = [20, 30, 50], unseen = 0, sawNoMotion = 0) {
  return { moves: [{ agesMs, unseen, sawNoMotion }] }
}

describe('the verdict on a measurement', () => {
  it('passes one in which all see all moves in time', () => {
    expect(turn()).toMatchObject({ microsPerClientTick: 30, bytesPerClientPerSecond: 1200, moveAgeP50Ms: 30 })
    expect(problemOf(turn())).toBeUndefined()
  })

  it('names what is wrong with the others', () => {
    expect(problemOf(turn(seen([20], 1)))).toBe('moves not seen')
    expect(problemOf(turn(seen([])))).toBe('moves not seen')
    expect(problemOf(turn(seen([20], 0, 1)))).toBe('no motion seen')
    expect(problemOf(turn(seen([20, 251])))).toBe('moves late')
    expect(problemOf(turn({}, 120_000, 3700))).toBe('ticks missing')
    expect(problemOf(turn({ states: 3700 }))).toBe('states missing')
    expect(problemOf(turn({ inputs: 3700, ...seen([900]) }))).toBe('load process full')
  })
})

describe('the table of peers', () => {
  const costing = (...micros: number[]) => micros.map((each) => turn({}, each * 4000))
  const baseline = { id: 'hand', title: 'by hand', rounds: costing(10, 40, 20) }

  it('compares CPU time with the baseline of the same round', () => {
    const standing = standingOf({ id: 'peer', title: 'Peer', rounds: costing(30, 60, 60) }, baseline)
    expect(standing).toMatchObject({
      microsPerClientTick: 60,
      vsHandWritten: { value: 3, min: 1.5, max: 3 },
      problems: [],
    })
  })

  it('takes no median or ratio from a failed round, be it its own or that of the baseline', () => {
    const failed = turn({ states: 0 }, 4000)
    const lazy = { id: 'lazy', title: 'Lazy', rounds: [failed, failed, ...costing(40)] }
    expect(standingOf(lazy, baseline)).toMatchObject({ microsPerClientTick: 40, vsHandWritten: { value: 2 } })
    expect(standingOf(baseline, lazy).vsHandWritten?.value).toBe(0.5)
  })

  it('shows a server that fails, with the figures of its valid rounds', () => {
    const late = { id: 'late', title: 'Late', rounds: [turn(), turn(seen([400])), 'a connection ended'] }
    const broken = { id: 'broken', title: 'Broken', rounds: ['cannot start'] }
    const rows = markdownTable([baseline, late, broken].map((outcome) => standingOf(outcome, baseline)))
      .split('\n')
      .map((line) => line.replaceAll(/ +/g, ' '))
    expect(rows.slice(2)).toEqual([
      '| by hand | 20.0 | 1.00 | 1,200 | 80 | 2.0 | 30 | 50 | passes |',
      '| Late | 30.0 | 3.00 | 1,200 | 80 | 2.0 | 30 | 50 | fails in 2 of 3: moves late; a connection ended |',
      '| Broken | - | - | - | - | - | - | - | fails in 1 of 1: cannot start |',
    ])
  })
})

it("the peers' lock file fits their package.json, every platform and any registry", () => {
  expect(lockViolations(fileURLToPath(PEERS_FOLDER))).toEqual([])
})
