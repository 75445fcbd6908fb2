/**
 * Counts the blocks and parries that were pressed in time on the defender's screen, in the game of the recipe, at 20
 * snapshots a second. The defender presses at any moment between two display frames, and knows only what its last frame has
 * drawn. The bench reads each outcome on the attacker's page. Each row sums up matches at each round trip of the
 * attacker and each display rate, with 10 ms of jitter. Of four blows in turn, the defender
 * - blocks one, 0 to 12 ticks before it lands on its screen;
 * - parries one, anywhere in the window for that;
 * - blocks one 250 ms after it has seen the blow begin, as a person would;
 * - presses both 5 to 10 ticks after the blow has landed, which must not count.
 */
import { SeededRandom } from '@tickmesh/shared'
import type { ShapeOf } from '@tickmesh/shared/internal'
import { type Condition, pathOf } from '../../../tickmesh/src/traces/network-conditions.ts'
import { round } from '../figures.ts'
import { Lab } from '../lab/lab.ts'
import { game, PARRY, REST, rules } from './duel-game.ts'
import { DISPLAYS_HZ, type FightRow, type FightSettings, ROUND_TRIPS_MS } from './fight-row.ts'

const JITTER_MS = 10
const BLOWS = 40
const REACTION_MS = 250
const TICK_MS = 1000 / game.tickRate
const WARM_UP_MS = 3_000
/** A blow whose outcome has not reached the attacker by then counts as lost. */
const OUTCOME_MS = 4_000
const PAUSE_MS = 400

const PLANS = {
  block: { what: 'blocks in time', wanted: 'blocked', ticksEarly: [0, 12] },
  parry: { what: 'parries in time', wanted: 'parried', ticksEarly: [0, PARRY * game.tickRate] },
  react: { what: `blocks after ${REACTION_MS} ms to react`, wanted: 'blocked', ticksEarly: undefined },
  late: { what: 'blocks and parries too late', wanted: 'hit', ticksEarly: [-10, -5] },
} as const
type Plan = keyof typeof PLANS
const TURNS = Object.keys(PLANS) as Plan[]

export interface DuelSettings {
  readonly attacker: Condition
  readonly defender: Condition
  readonly displayHz: number
  readonly blows: number
  readonly seed: number
}

export interface Blow {
  readonly plan: Plan
  /** True if the blow ended as the defender's screen made it expect. */
  readonly isRight: boolean
}

export async function playDuel({ attacker, defender, displayHz, blows, seed }: DuelSettings): Promise<Blow[]> {
  const lab = new Lab<ShapeOf<typeof game>>({ game, rules, seed, development: false, groupsTicks: true })
  const random = new SeededRandom(seed)
  const after = (ms: number, run: () => void) => void lab.scheduler.at(lab.scheduler.now() + ms, run)
  let block = false
  const ann = await lab.join({ path: pathOf(attacker, 'uniform'), displayHz })
  const bob = await lab.join({ path: pathOf(defender, 'uniform'), displayHz, sample: () => ({ block }) })
  const outcomes: string[] = []
  ann.onEvent('struck', ({ outcome }) => outcomes.push(outcome))
  /** For how many more ticks the newest blow is drawn on its way. */
  let drawnEarly = 0
  let onFrame = () => {}
  bob.onFrame((view) => {
    drawnEarly = ((view.fighter.ownedBy(ann.seat)?.swing ?? 0) - REST) * game.tickRate
    onFrame()
  })
  const frameMs = 1000 / displayHz
  const defend = (plan: Plan): void => {
    const press = () => {
      block = plan !== 'parry'
      if (plan === 'parry' || plan === 'late') bob.press('parry')
    }
    const { ticksEarly } = PLANS[plan]
    if (ticksEarly === undefined) {
      onFrame = () => {}
      return after(REACTION_MS, press)
    }
    // The first frame at or below `goal` is less than a frame below it, and so still within the plan's ticks.
    const min = ticksEarly[0] + (1.1 * frameMs) / TICK_MS
    const goal = min + random.next() * (ticksEarly[1] - min)
    onFrame = () => {
      if (drawnEarly > goal) return
      onFrame = () => {}
      after(random.next() * frameMs, press)
    }
  }
  await lab.run(WARM_UP_MS)
  const played: Blow[] = []
  for (let n = 0; n < blows; n++) {
    const plan = TURNS[n % TURNS.length] ?? 'block'
    block = false
    outcomes.length = 0
    onFrame = () => drawnEarly > 0 && defend(plan)
    ann.press('strike')
    await lab.runUntil(() => outcomes.length > 0, OUTCOME_MS)
    await lab.run(PAUSE_MS + 100 * random.next())
    played.push({ plan, isRight: outcomes.join() === PLANS[plan].wanted })
  }
  return played
}

function share(blows: readonly Blow[]) {
  const right = blows.filter(({ isRight }) => isRight).length
  return { value: round((100 * right) / blows.length, 2), of: blows.length }
}

export async function measure({ seed, isQuick }: FightSettings): Promise<FightRow[]> {
  const all = ROUND_TRIPS_MS.flatMap((rttMs) => DISPLAYS_HZ.map((displayHz) => ({ rttMs, displayHz })))
  const [matches, blows] = isQuick ? [all.slice(-1), TURNS.length] : [all, BLOWS]
  const play = async (defenderMs: number, link: Condition['link'], lossPct: number) => {
    const played: Blow[] = []
    for (const [n, { rttMs, displayHz }] of matches.entries()) {
      const attacker = { rttMs, jitterMs: JITTER_MS, lossPct, link }
      const defender = { ...attacker, rttMs: defenderMs }
      played.push(
        ...(await playDuel({ attacker, defender, displayHz, blows, seed: seed * 100_000 + defenderMs * 10 + n })),
      )
    }
    return played
  }
  const inTime = (played: readonly Blow[]) => share(played.filter(({ plan }) => plan !== 'late'))
  const rows: FightRow[] = []
  const late: Blow[] = []
  for (const rttMs of ROUND_TRIPS_MS) {
    const played = await play(rttMs, 'ordered', 0)
    late.push(...played.filter(({ plan }) => plan === 'late'))
    for (const plan of TURNS.filter((turn) => turn !== 'late')) {
      const figure = share(played.filter((blow) => blow.plan === plan))
      rows.push({ what: `defender at ${rttMs} ms: ${PLANS[plan].what}`, ...figure, unit: '% count', atLeast: 100 })
    }
  }
  rows.push({ what: PLANS.late.what, ...share(late), unit: '% are hit', atLeast: 100 })
  for (const [name, link] of [
    ['datagrams', 'datagram'],
    ['WebSocket', 'ordered'],
  ] as const)
    rows.push({
      what: `defender at 100 ms, ${name}, 2 % loss: all in time`,
      ...inTime(await play(100, link, 2)),
      unit: '% count',
    })
  return rows
}
