/** In generated games, `ctx.seenBy` must have the entities of the frame that the shooter saw, in the same places. */
import { openJournal, Replay } from 'tickmesh'
import { Lab } from 'tickmesh/testing/advanced'
import { expect, it } from 'vitest'
import { pairwise, searchSeed } from '../../scripts/rigs/rounds.ts'
import { generateRange, INTERESTS, isHidden, MODES, type Range, SHOOTER, TYPES } from './generated-range.ts'

/** Entities move by 2 to 10 in a tick, and a hitbox has the radius 2. */
const TOLERANCE = 0.25
const SHOTS = 100

const entitiesOf = (world) =>
  new Map(
    TYPES.flatMap((type) => [...(world[type] ?? [])]).map(({ id, type, owner, x, y, vy, on }) => [
      id,
      { id, type, owner, x, y, vy, on },
    ]),
  )
const gap = (a, b) => (a && b ? Math.hypot(a.x - b.x, a.y - b.y) : a === b ? 0 : Infinity)

async function play(range: Range) {
  const shots = []
  const truth = []
  let isPlaying = true
  const { game, rules, player } = generateRange(range, (number, seen, ctx) => {
    if (!isPlaying) return
    const shot = shots[number]
    // Queries come first, because a server answers them without rewinding whole tables.
    const hit = new Set()
    for (const { id, x, y } of shot.drawn.values()) seen.within(x, y, 0, (found) => found === id && hit.add(id))
    if (ctx.predicting) shot.predicted = entitiesOf(seen.world)
    else
      Object.assign(shot, {
        hit,
        judged: entitiesOf(seen.world),
        self: { x: seen.self.x, y: seen.self.y },
        inputTick: ctx.tick,
      })
  })
  const onTick = (room) => {
    truth[room.tick - 1] = entitiesOf(room.world)
  }
  const parts: Uint8Array[] = []
  const sink = { write: (bytes: Uint8Array) => void parts.push(bytes), end() {} }
  const lab = new Lab({
    game,
    rules: { ...rules, onTick },
    seed: range.seed,
    development: false,
    log() {},
    record: () => ({ sink, startedAt: '' }),
  })
  const shooter = await lab.join(player)
  await lab.join({ path: { rttMs: 40 }, displayHz: 0 })
  let last = { view: {}, tick: 0, viewTick: 0 }
  shooter.onFrame((view, { tick, viewTick }) => {
    last = { view, tick, viewTick }
  })
  await lab.run(2_500)
  for (let shot = 0; shot < SHOTS; shot++) {
    shots.push({ ...last, predictsDrones: range.mode === 'drones', drawn: entitiesOf(last.view) })
    shooter.press('fire', { shot })
    await lab.run(71)
  }
  await lab.run(300)
  const room = lab.host.rooms.get('main')
  room.call(() => room.close())
  await lab.run(100)
  isPlaying = false
  return { game, shots, truth, recording: Buffer.concat(parts) }
}

/** Returns the entity at a fractional tick. */
function pathAt(truth, id: number, tick: number) {
  const [a, b] = [Math.floor(tick), Math.ceil(tick)].map((at) => truth[at].get(id))
  return a && b && { x: a.x + (b.x - a.x) * (tick % 1), y: a.y + (b.y - a.y) * (tick % 1) }
}

/** The greatest share of all compared entities that may differ for each reason. */
const EXCEPTIONS = {
  /** The client cannot know of a birth since its last snapshot, and a press changes the id of what its tick spawns. */
  mispredictedSpawn: 0.1,
  /** The frame shows a part of the tick that the server is still computing. */
  changeInRunningTick: 0.08,
  /** Only the display smooths a dropped item, or a rider whose old or new parent slides itself. */
  smoothedItem: 0.04,
  smoothedRider: 0.015,
  /** No frame has shown the entity before the shooter gave it away. */
  unseenRelease: 0.02,
}

function exceptionOf(truth, shot, id: number, error: number, tickRate: number): keyof typeof EXCEPTIONS | undefined {
  const { inputTick, tick, viewTick, drawn } = shot
  const birth = truth.findIndex((world) => world.has(id))
  if (birth < 0) return 'mispredictedSpawn'
  const isOwn = truth[birth].get(id).owner === SHOOTER
  if (!isOwn && !drawn.has(id) && birth > viewTick && shot.predictsDrones) return 'mispredictedSpawn'
  if (isOwn && truth[birth + 1]?.get(id)?.owner === 0) return 'unseenRelease'
  const [a, b, c] = [2, 1, 0].map((back) => truth[inputTick - back].get(id))
  const isSteady = a && b && c ? gap(c, { x: 2 * b.x - a.x, y: 2 * b.y - a.y }) < 0.1 && b.on === c.on : !(b || c)
  if (tick >= inputTick - 1 && !isSteady) return 'changeInRunningTick'
  const { type, on } = drawn.get(id) ?? {}
  const hasChanged = truth
    .slice(Math.floor(viewTick - tickRate / 2), inputTick + 1)
    .some((world) => world.get(id)?.on !== on)
  if (hasChanged && type === 'item' && !on) return 'smoothedItem'
  if (hasChanged && type === 'hero' && error < 600 / tickRate) return 'smoothedRider'
  return on ? exceptionOf(truth, shot, on, error, tickRate) : undefined
}

/** Drawing and rewinding share their code, so both could be wrong alike. Returns how far a thrown rival is from its path. */
function strayOf(truth, { drawn, tick, viewTick }, { predict, tickRate }): number[] {
  const rival = [...drawn.values()].find(({ type, owner }) => type === 'hero' && owner !== SHOOTER)
  const carried = truth.findLastIndex((world, at) => at <= tick + 3 && world.get(rival.id)?.on)
  if (truth[carried]?.get(truth[carried].get(rival.id).on).type !== 'hero' || viewTick - carried < tickRate / 2)
    return []
  return [gap(rival, pathAt(truth, rival.id, predict === 'all' ? tick : viewTick))]
}

function errorOf({ drawn, judged, hit, self }, entity): number {
  const isShooter = entity.type === 'hero' && entity.owner === SHOOTER
  const error = Math.max(gap(drawn.get(entity.id), judged.get(entity.id)), isShooter ? gap(entity, self) : 0)
  return error > TOLERANCE || hit.has(entity.id) || entity.type === 'ball' ? error : Infinity
}

async function expectHitAsDrawn(range: Range) {
  const { game, shots, truth, recording } = await play(range)
  const hitsHidden = range.interest === 'hitsHidden' || range.mode === 'all'
  const pairs = shots
    .flatMap((shot) => [...new Map([...shot.judged, ...shot.drawn]).values()].map((entity) => ({ shot, entity })))
    .filter(({ entity }) => !(hitsHidden && isHidden(range, entity)))
  const differences = pairs.flatMap(({ shot, entity }) => {
    const error = errorOf(shot, entity)
    if (error <= TOLERANCE) return []
    const exception = exceptionOf(truth, shot, entity.id, error, game.tickRate)
    return {
      exception,
      text: `${JSON.stringify(entity)} is off by ${error} at ${[shot.viewTick, shot.tick, shot.inputTick]}`,
    }
  })
  expect(pairs.length).toBeGreaterThan(7 * SHOTS)
  expect(differences.filter(({ exception }) => !exception).map(({ text }) => text)).toEqual([])
  for (const [name, share] of Object.entries(EXCEPTIONS))
    expect(differences.filter(({ exception }) => exception === name).length / pairs.length, name).toBeLessThan(share)
  const surprises = pairs.filter(
    ({ shot, entity: { id } }) => gap(shot.predicted.get(id), shot.judged.get(id)) > TOLERANCE,
  )
  expect(surprises.length / pairs.length, "the client's own seenBy differs").toBeLessThan(0.04)
  const strays = shots.flatMap((shot) => strayOf(truth, shot, game))
  expect(strays.length > 0).toBe(range.hasParents)
  expect(Math.max(0, ...strays), 'the thrown fighter has left its path').toBeLessThan(1)
  const replay = new Replay(openJournal(recording, game))
  while (replay.step());
  expect(replay.world.tick).toBeGreaterThanOrEqual(shots.at(-1).inputTick)
}

const ranges: Range[] = pairwise(
  MODES.flatMap((mode) =>
    INTERESTS.flatMap((interest) => [false, true].map((hasParents) => ({ mode, interest, hasParents }))),
  ),
).map((range, at) => ({ ...range, seed: searchSeed(at) }))

it('a shot is judged in the frame that was drawn', () =>
  expectHitAsDrawn({ mode: 'drones', interest: 'hitsHidden', hasParents: true, seed: 100 }))

it.each(ranges)('so it is with %j', { tags: ['long'] }, expectHitAsDrawn)
