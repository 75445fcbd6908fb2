/**
 * Generates an obstacle course: a game with hazards, pickups, gates, buffs and stuns, and a player who runs through it.
 * The game records its hero's path in a field, so whatever the server takes back also leaves the record.
 */
import * as fc from 'fast-check'
import { axis, bool, clamp, defineGame, grid, int, press, timer } from 'tickmesh'
import { START, scriptedMatch, TICK_MS } from './late-inputs-rig.ts'

const TICKS = 240
/** The server has caught up with the longest stall this long after it. */
const SETTLE_TICKS = 150
/** Units per tick along each axis. A buff doubles it. */
const SPEED = 4
/** A touch adds this much to a counter, which the hero's step counts down. No run has so many ticks. */
export const TOUCH = 1_000

/** The code that writes for a feature. */
const WRITERS = [
  "the hero's step",
  "the hero's command",
  "an earlier entity's step",
  "a later entity's step",
  "a rival's step",
  "an entity's command",
  "the game's step",
  'onTick',
  'a timer',
]
export const isOwn = (writer) => writer.startsWith("the hero's")
/** A hazard or a pickup is only touched. The other kinds change how the hero moves. */
export const isTouched = ({ kind }) => kind === 'hazard' || kind === 'pickup'
export const isEndedByHero = ({ holder, storage, writer }) =>
  holder === 'hero' && (storage === 'counter' || (storage === 'plain' && isOwn(writer)))
export const isInside = ({ x, y }, zone, depth = 0) =>
  Math.abs(x - zone.x) <= zone.halfWidth - depth && Math.abs(y - zone.y) <= zone.halfHeight - depth

const between = (min, max) => fc.integer({ min, max })
/** Thin, about as thick as a tick of movement, thick, or a wall. */
const halfSize = fc.constantFrom(1, 3, 12, 20, 500)
const feature = fc.record({
  kind: fc.constantFrom('hazard', 'hazard', 'pickup', 'gate', 'buff', 'stun'),
  writer: between(0, 2),
  storage: fc.constantFrom('plain', 'timer', 'counter'),
  holder: fc.constantFrom('hero', 'hero', 'board', 'grid'),
  /** When it is written, or when a timely hero reaches it. */
  tick: between(20, TICKS - 20),
  ticks: between(3, 40),
  /** A second write follows this many ticks after the first. */
  again: fc.option(between(2, 30), { freq: 2 }),
  /** A buff or a stun that lies on the ground starts at the first touch. */
  isOnGround: fc.boolean(),
  halfWidth: halfSize,
  halfHeight: halfSize,
  /** A timely hero only touches its corner. */
  isGrazed: fc.boolean(),
})
const direction = fc.constantFrom(1, 1, 0, -1)
const stallTicks = fc.oneof({ weight: 5, arbitrary: between(2, 18) }, between(19, 60), between(61, 140))

export const courses = fc.record({
  /** Only a few in each game, because the server treats a room by the kinds of code that it has. */
  writers: fc.array(fc.constantFrom(...WRITERS), { minLength: 1, maxLength: 3 }),
  features: fc.array(feature, { minLength: 1, maxLength: 8, size: 'max' }),
  movement: fc.constantFrom('motion', 'motion', 'inertia', 'step'),
  /** If false, a hero that stands changes no field. */
  recordsStanding: fc.boolean(),
  moves: fc.array(fc.record({ ticks: between(1, 25), east: direction, south: direction, jumps: fc.boolean() }), {
    minLength: 1,
    maxLength: 30,
    size: 'max',
  }),
  stalls: fc.array(fc.record({ after: between(1, 40), ticks: stallTicks, both: fc.boolean() }), {
    minLength: 1,
    maxLength: 8,
    size: 'max',
  }),
  link: fc.constantFrom('ordered', 'delayed', 'lost'),
  groupsTicks: fc.boolean(),
})

/** The moves repeat until `TICKS`. Each input names the tick in which its move began. */
function scriptOf(moves) {
  const inputs = []
  for (let n = 0; inputs.length < TICKS; n++) {
    const { ticks, east, south, jumps } = moves[n % moves.length]
    const held = { east, south, since: inputs.length }
    inputs.push(jumps ? { ...held, jump: { tick: held.since } } : held, ...Array(ticks - 1).fill(held))
  }
  return (tick) => (tick < TICKS && inputs[tick]) || { east: 0, south: 0, since: tick < 0 ? -1 : TICKS }
}

/** Moves the hero by one tick. `active` has a bit for each gate that is open, and each buff and stun that acts. */
function advance(hero, { east, south }, active, features, movement) {
  let speed = SPEED
  let isHeld = false
  for (const { kind, index, zone } of features) {
    const isActive = (active >> index) & 1
    if (kind === 'buff' && isActive) speed = 2 * SPEED
    if (kind === 'stun' && isActive) isHeld = true
    if (kind === 'gate' && !isActive && zone && isInside(hero, zone)) isHeld = true
  }
  const grip = movement === 'inertia' ? 1 : 99
  hero.vx = isHeld ? 0 : clamp(east * speed, hero.vx - grip, hero.vx + grip)
  hero.vy = isHeld ? 0 : clamp(south * speed, hero.vy - grip, hero.vy + grip)
  hero.x += hero.vx
  hero.y += hero.vy
}

/** Puts each feature on the path of a timely hero, as far as that is known before the match. */
function layOut({ features: drawn, writers, movement }, script) {
  const features = drawn.map((feature, index) => {
    const { kind, storage, holder, tick, ticks, again, isOnGround } = feature
    const isPlaced = isTouched(feature) || (isOnGround && kind !== 'gate')
    const staysOpen = kind === 'gate' && storage === 'plain'
    return {
      ...feature,
      index,
      field: `f${index}`,
      writer: writers[feature.writer % writers.length],
      holder: isTouched(feature) ? 'hero' : holder === 'grid' && storage !== 'plain' ? 'board' : holder,
      isPlaced,
      ticks: staysOpen ? 2 * TOUCH : ticks,
      starts: isPlaced ? [] : again === null ? [tick] : [tick, tick + again],
    }
  })
  const hero = { x: 0, y: 0, vx: 0, vy: 0 }
  for (let now = 0; now < TICKS; now++) {
    let active = 0
    for (const feature of features) {
      const { kind, tick, ticks, starts, index, halfWidth, halfHeight, isGrazed } = feature
      const { x, y } = hero
      if (kind === 'gate' && now === tick - 12) feature.zone = { x, y, halfWidth: 6, halfHeight: 6 }
      if (feature.isPlaced && now === tick) {
        const [east, south] = [Math.sign(hero.vx) || 1, Math.sign(hero.vy) || 1]
        const zone = { x: x + east * (halfWidth - 1), y, halfWidth, halfHeight }
        feature.zone = isGrazed ? { ...zone, y: y - south * (halfHeight - 1) } : zone
      }
      if (starts.some((start) => now >= start && now < start + ticks)) active |= 1 << index
    }
    advance(hero, script(now), active, features, movement)
  }
  return features
}

/** An append-only list whose newest entry has a number. The same entries give the same number, also on the client. */
function trails() {
  const [ids, entries] = [new Map(), [undefined]]
  return {
    add(before, entry) {
      const key = `${before} ${Object.values(entry)}`
      if (!ids.has(key)) ids.set(key, entries.push({ before, entry }) - 1)
      return ids.get(key)
    },
    read(id) {
      const list = []
      for (let at = entries[id]; at !== undefined; at = entries[at.before]) list.unshift(at.entry)
      return list
    },
  }
}

const place = int(-30_000, 30_000)
const count = int(0, 9_999_999)
const tickField = int(-START, 2 * TOUCH)
const STORAGES = { plain: bool(), timer: timer(60), counter: count }
const CLOCK_TICKS = 3_000

/** Builds the game, and the record in which it notes what its code has seen and done on the server. */
function build(course, features) {
  const trail = trails()
  const record = { seen: new Map(), writes: [], touches: [], jumps: [], trail }
  const fields = Object.fromEntries(features.map(({ field, storage }) => [field, STORAGES[storage]]))
  const of = (writer) => features.filter((feature) => feature.writer === writer)
  const heldBy = (holder) => features.filter((feature) => feature.holder === holder)
  const uses = (writer) => of(writer).length > 0
  const bitsOf = (list, read) => list.reduce((bits, one) => bits | (Number(read(one) > 0) << one.index), 0)
  const [ownEffects, foreignEffects] = [true, false].map((isOfHero) =>
    features.filter((feature) => !isTouched(feature) && (feature.holder === 'hero') === isOfHero),
  )
  const endedByHero = ownEffects.filter(isEndedByHero)
  const countDown = (entity, holder) => {
    for (const { field, storage } of heldBy(holder)) if (storage === 'counter' && entity[field] > 0) entity[field]--
  }

  function write({ holder, field, index, storage, ticks }, hero, host, isOn) {
    const value = { plain: isOn, timer: (ticks * TICK_MS) / 1000, counter: ticks }[storage]
    if (holder === 'grid') host.world.switches.set(index, 0, isOn)
    else (holder === 'hero' ? hero : host.world.board.at(0))[field] = value
  }

  /** A plain field needs a second write to end. */
  function endsIn({ index, storage, ticks }, tick) {
    const starts = record.writes.filter((one) => one.index === index && one.tick <= tick).map((one) => one.tick)
    return storage === 'plain' && Math.max(...starts) + ticks === tick
  }

  /** `host` is a step's `ctx`, or the `room`. */
  function act(feature, hero, host, tick) {
    const { kind, index, field, storage, starts, isPlaced, zone } = feature
    const isTouching = isPlaced && isInside(hero, zone)
    const item = isTouching && kind !== 'hazard' && [...host.world.item].find((one) => one.index === index)
    if (item) host.despawn(item)
    if (isTouched(feature)) {
      if (kind === 'hazard' ? !isTouching : !item) return
      hero[field] = { plain: true, timer: 60, counter: hero[field] + TOUCH }[storage]
      return void record.touches.push({ index, tick })
    }
    if (item || starts.includes(tick)) {
      write(feature, hero, host, true)
      record.writes.push({ index, tick })
    } else if (endsIn(feature, tick)) write(feature, hero, host, false)
  }

  function actAs(writer, host, tick = host.tick - START) {
    const hero = host.world.hero.ownedBy(1)
    if (hero === undefined) return
    if (!record.seen.has(writer)) record.seen.set(writer, [])
    record.seen.get(writer).push({ tick, x: hero.x, y: hero.y })
    for (const feature of of(writer)) act(feature, hero, host, tick)
  }

  const isDue = (feature, hero, tick) =>
    (feature.isPlaced ? isInside(hero, feature.zone) : feature.starts.includes(tick)) || endsIn(feature, tick)
  const stepOf = (writer) => (_entity, _input, ctx) => void (uses(writer) && !ctx.predicting && actAs(writer, ctx))

  function motion(hero, input) {
    const { x, y } = hero
    const active = hero.foreign | bitsOf(ownEffects, ({ field }) => hero[field])
    advance(hero, input, active, features, course.movement)
    const tick = CLOCK_TICKS - Math.round((hero.clock * 1000) / TICK_MS) + hero.bornTick
    if (course.recordsStanding ? input.since >= 0 && input.since < TICKS : hero.x !== x || hero.y !== y)
      hero.path = trail.add(hero.path, { tick, x: hero.x, y: hero.y, active })
  }

  const hero = {
    fields: {
      ...fields,
      ...{ x: place, y: place, vx: place, vy: place },
      /** The active features of other entities and the grid. Only the step knows them, while it moves the hero. */
      foreign: count,
      /** A motion has no `ctx.tick`. */
      clock: timer(60),
      bornTick: tickField,
      since: tickField,
      path: count,
      inputs: count,
      /** The ticks in which the step has run while it had something to end. */
      steps: count,
    },
    ...(course.movement !== 'step' && { motion }),
    step(hero, input, ctx) {
      if (hero.owner !== 1) return
      const tick = ctx.tick - START
      hero.foreign = bitsOf(foreignEffects, ({ holder, field, index }) =>
        holder === 'grid' ? ctx.world.switches.get(index, 0) : ctx.world.board.at(0)?.[field],
      )
      if (course.movement === 'step') motion(hero, input)
      else ctx.move(hero)
      hero.foreign = 0
      if (endedByHero.some(({ field }) => hero[field] > 0)) hero.steps = trail.add(hero.steps, { tick })
      countDown(hero, 'hero')
      if (input.jump || input.since !== hero.since)
        hero.inputs = trail.add(hero.inputs, { tick, since: input.since, jump: input.jump?.tick })
      hero.since = input.since
      if (input.jump) ctx.command('jumped', { tick: input.jump.tick })
      if (ctx.predicting) return
      for (const feature of of("the hero's step")) act(feature, hero, ctx, tick)
      if (of("the hero's command").some((feature) => isDue(feature, hero, tick))) ctx.command('touch', { tick })
    },
  }
  const game = defineGame({
    id: 'course',
    input: { east: axis(), south: axis(), since: tickField, jump: press({ tick: tickField }) },
    commands: { jumped: { tick: tickField }, touch: { tick: tickField }, inspect: {} },
    grids: { switches: grid(8, 1, bool()) },
    entities: {
      item: { fields: { index: int(0, 7) } },
      earlier: { fields: { x: place }, step: stepOf("an earlier entity's step") },
      hero,
      later: { fields: { x: place }, step: stepOf("a later entity's step") },
      rival: { fields: { x: place }, step: stepOf("a rival's step") },
      inspector: {
        fields: { x: place },
        step: (_entity, _input, ctx) => void (uses("an entity's command") && ctx.command('inspect')),
      },
      board: { fields, step: (board) => countDown(board, 'board') },
    },
    ...(uses("the game's step") && { step: (_world, ctx) => actAs("the game's step", ctx) }),
  })
  const rules = {
    groupsTicks: course.groupsTicks,
    onCreate(room) {
      for (const type of ['earlier', 'later', 'inspector', 'board']) room.spawn(type, {})
      for (const { index, isPlaced, kind } of features) if (isPlaced && kind !== 'hazard') room.spawn('item', { index })
      if (uses('a timer')) room.scheduleEvery('inspect', TICK_MS)
    },
    onJoin(room, { seat }) {
      const clock = (CLOCK_TICKS * TICK_MS) / 1000
      if (seat === 1) room.spawn('hero', { owner: seat, clock, bornTick: room.tick - 1 - START, since: -1 })
      else room.spawn('rival', { owner: seat })
    },
    ...(uses('onTick') && { onTick: (room) => actAs('onTick', room) }),
    ...(uses('a timer') && { timers: { inspect: (room) => actAs('a timer', room) } }),
    commands: {
      jumped: (_room, { tick }) => void record.jumps.push(tick),
      touch: (room, { tick }) => actAs("the hero's command", room, tick),
      inspect: (room) => actAs("an entity's command", room),
    },
  }
  return { game, rules, record, hasRival: uses("a rival's step") }
}

/** Plays the course, and returns what has happened on the server. */
export async function playCourse(course) {
  const script = scriptOf(course.moves)
  const features = layOut(course, script)
  const { game, rules, record, hasRival } = build(course, features)
  const match = await scriptedMatch(game, rules, script, { link: course.link, server: { development: false } })
  if (hasRival) await match.lab.join({ path: { rttMs: 40 }, room: 'main', displayHz: 0 })
  let tick = 0
  for (const { after, ticks, both } of course.stalls) {
    if (tick + after > TICKS) break
    const from = tick + after
    tick = from + ticks
    await match.stall(from, tick, both ? [match.uplink, match.downlink] : undefined)
  }
  await match.until(Math.max(tick, TICKS) + SETTLE_TICKS)
  const hero = match.world.hero.ownedBy(1)
  return {
    ...record,
    features,
    script,
    link: course.link,
    hero: Object.fromEntries(features.map(({ field }) => [field, Number(hero[field])])),
    path: record.trail.read(hero.path),
    inputs: record.trail.read(hero.inputs),
    stepTicks: record.trail.read(hero.steps).map(({ tick }) => tick),
    itemsLeft: [...match.world.item].map(({ index }) => index),
    problems: match.log.filter(({ level }) => level !== 'info'),
  }
}
