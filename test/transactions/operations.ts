/**
 * What a call can do, by the public name that it uses. Each member of the API's types is here, or in `READ_ONLY`. An
 * operation may throw, as when its list is full.
 */
import { NO_ENTITY, type Player, ranOut, type StepContext, type ViewOf, type WorldView } from 'tickmesh'
import type { Room, Timer } from 'tickmesh/server'
import { CELLS, character, type Game, physics, TICK_MS } from './game.ts'

type Type = 'hero' | 'chest' | 'ball'
export type Entity = ViewOf<Game, Type>

/** Each function picks one of the things that exist, by the operation's number. It throws if there is none. */
export interface Scope {
  readonly world: WorldView<Game>
  pick<Name extends Type>(type: Name, n: number): ViewOf<Game, Name>
  /** Later calls use the entity object, if this call commits. */
  keep<Kept extends Entity>(entity: Kept): number
}
export interface StepScope extends Scope {
  readonly ctx: StepContext<Game>
}
export interface RulesScope extends Scope {
  readonly room: Room<Game>
  player(n: number): Player<Game>
  timer(n: number): Timer
  keepTimer(timer: Timer): void
}

/** `n` is from 0 to 99. The result is compared, too. */
type Operations<In> = Readonly<Record<string, (scope: In, n: number) => unknown>>

const half = (n: number) => n >> 1
const chestOf = (n: number) => ({ x: n, coins: n, label: `c${n}`, slots: [{ item: n }], fuse: 0.2 })

/** A name is `Type.member`, and may go on after a comma. */
export const IN_WORLD: Operations<Scope> = {
  'EntityBase.owner': ({ pick }, n) => (pick('chest', n).owner = half(n) % 3),
  'EntityBase.owner, of a hero': ({ pick }, n) => (pick('hero', n).owner = 0),
  'EntityBase.asleep': ({ pick }, n) => (pick(n % 2 ? 'chest' : 'ball', half(n)).asleep = true),
  'EntityBase.teleported': ({ pick }, n) => pick('chest', n).teleported(),
  'field.int': ({ pick }, n) => (pick('chest', n).coins += 1 + half(n)),
  'field.saturates': ({ pick }, n) => (pick('chest', n).health += n + 1),
  'field.timer, its end': ({ world }) => [...world.chest].map((chest) => ranOut(chest, 'fuse')),
  'field.fixed': ({ pick }, n) => (pick('hero', n).x = 2 * n + 0.5),
  'field.float32': ({ pick }, n) => (pick('chest', n).weight += n + 0.25),
  'field.angle': ({ pick }, n) => (pick('chest', n).lid += 1),
  'field.bool': ({ pick }, n) => (pick('chest', n).isOpen = !pick('chest', n).isOpen),
  'field.enumeration': ({ pick }, n) => (pick('chest', n).metal = n % 2 ? 'iron' : 'gold'),
  'field.flags': ({ pick }, n) => (pick('chest', n).marks.cursed = true),
  'field.flags, all': ({ pick }, n) => (pick('chest', n).marks = { cursed: false, wet: true }),
  'field.entityRef': ({ pick }, n) => (pick('chest', n).key = pick('ball', n).id),
  'field.entityRef, a joint': ({ pick }, n) => (pick('ball', n).tiedTo = pick('ball', n + 2).id),
  'field.entityRef, no joint': ({ world }) => [...world.ball].map((ball) => (ball.tiedTo = NO_ENTITY)),
  'field.parentRef': ({ pick }, n) => (pick('chest', n).carrier = pick('hero', half(n)).id),
  'field.parentRef, detached': ({ world }) => [...world.chest].map((chest) => (chest.carrier = NO_ENTITY)),
  'field.serverOnly': ({ pick }, n) => (pick('chest', n).trap += 1),
  'field.ownerOnly': ({ pick }, n) => (pick('hero', n).secret += 1),
  'field.teamOnly': ({ pick }, n) => (pick('hero', n).plan += 1),
  'field.timer': ({ pick }, n) => (pick('chest', n).fuse = (1 + (n % 8)) / 10),
  'field.textField': ({ pick }, n) => (pick('chest', n).label += 'x'),
  'field.record': ({ pick }, n) => (pick('chest', n).lock.pins += 1),
  'field.record, all': ({ pick }, n) => (pick('chest', n).lock = { pins: n, isRusty: true }),
  'field.list, swapped'({ pick }, n) {
    const [a, b] = [pick('chest', n), pick('chest', n + 2)]
    ;[a.slots, b.slots] = [b.slots, a.slots]
  },
  'field.saved': ({ pick }, n) => (pick('hero', n).gold += n % 2 ? 30 : -20),
  'field.saved, a list': ({ pick }, n) => pick('hero', n).bag.push(n),
  'field.saved, a trade'({ pick }, n) {
    const item = pick('hero', n).bag.pop()
    if (item !== undefined) pick('hero', n + 2).bag.push(item)
  },
  'field.body': ({ pick }, n) => (pick('ball', n).x += 1),
  'List.push': ({ pick }, n) => pick('chest', n).slots.push({ item: n }, { count: n }),
  'List.push, until it is full'({ pick }, n) {
    const { slots } = pick('chest', n)
    for (let item = 0; item <= slots.max; item++) slots.push({ item })
  },
  'List.insert': ({ pick }, n) => pick('chest', n).slots.insert(0, { item: n }),
  'List.set': ({ pick }, n) => pick('chest', n).slots.set(0, { count: n + 1 }),
  'List.update': ({ pick }, n) => pick('chest', n).slots.update(0, { count: n + 1 }),
  'List.removeAt': ({ pick }, n) => pick('chest', n).slots.removeAt(0),
  'List.pop': ({ pick }, n) => pick('chest', n).slots.pop(),
  'List.shift': ({ pick }, n) => pick('chest', n).slots.shift(),
  'List.clear': ({ pick }, n) => pick('chest', n).slots.clear(),
  'List.assign': ({ pick }, n) => pick('chest', n).slots.assign([{ item: n }, { item: 1 }, { item: 2 }]),
  'List.length': ({ pick }, n) => Reflect.set(pick('chest', n).slots, 'length', 0),
  'Grid.set': ({ world }, n) => world.ground.set(n % CELLS.width, n % CELLS.height, n + 1),
  'Grid.fill': ({ world }, n) => world.ground.fill(n % (CELLS.width - 29), 0, 30, 2, n + 1),
  'Grid.fill, beyond the edge': ({ world }, n) => world.ground.fill(CELLS.width - 1, 0, 2, 2, n + 1),
  'Physics2.impulse': ({ pick }, n) => physics.impulse(pick('ball', n), 2, 1, { x: 1, y: 1 }),
  'Physics2.force': ({ pick }, n) => physics.force(pick('ball', n), n % 2 ? 40 : 0.011, 20),
  'Physics2.torque': ({ pick }, n) => physics.torque(pick('ball', n), 5),
  // These only read, but the engine may keep what it has computed for them.
  'Physics2.raycast': ({ pick }, n) => physics.raycast(pick('ball', n), 1, 0)?.distance,
  'Physics2.contacts'({ pick }, n) {
    const ids: number[] = []
    physics.contacts(pick('ball', n), ({ id }) => ids.push(id))
    return ids
  },
}

export const IN_STEPS: Operations<StepScope> = {
  'StepContext.spawn': ({ ctx, keep }, n) => keep(ctx.spawn('chest', chestOf(n))),
  'StepContext.spawn, a body': ({ ctx, keep }, n) => keep(ctx.spawn('ball', { x: n / 10, y: 4 })),
  'StepContext.despawn': ({ ctx, pick }, n) => ctx.despawn(pick(n % 2 ? 'chest' : 'ball', half(n))),
  'StepContext.emit': ({ ctx }, n) => ctx.emit('rang', { value: n }),
  'StepContext.command': ({ ctx }, n) => ctx.command('count', { value: n + 1 }),
  'StepContext.move': ({ ctx, pick }, n) => ctx.move(pick('chest', n)),
  'StepContext.random': ({ ctx }) => ctx.random(),
  'StepContext.secretRandom': ({ ctx }) => ctx.secretRandom(),
}

export const IN_RULES: Operations<RulesScope> = {
  'Room.spawn': ({ room, keep }, n) => keep(room.spawn('chest', chestOf(n))),
  'Room.spawn, a body': ({ room, keep }, n) => keep(room.spawn('ball', { x: n / 10, y: 4 })),
  'Room.spawn, with saved fields': ({ room, keep, player }, n) => keep(room.spawn('hero', { owner: player(n).seat })),
  'Room.despawn': ({ room, pick }, n) => room.despawn(pick(n % 2 ? 'chest' : 'ball', half(n))),
  'Room.despawn, with saved fields': ({ room, pick }, n) => room.despawn(pick('hero', n)),
  'Room.despawn, and a spawn in its row'({ room, pick, keep }, n) {
    room.despawn(pick('chest', n))
    return keep(room.spawn('chest', chestOf(n)))
  },
  'Room.despawn, and a new hero'({ room, pick, keep }, n) {
    const hero = pick('hero', n)
    const { owner } = hero
    room.despawn(hero)
    return keep(room.spawn('hero', { owner, x: n }))
  },
  'Room.emit': ({ room }, n) => room.emit('rang', { value: n }),
  'Room.send': ({ room, player }, n) => room.send(player(n), 'told', { line: `send ${n}` }),
  'Room.broadcast': ({ room }, n) => room.broadcast('told', { line: `all ${n}` }),
  'Room.sendToViewers': ({ room, pick }, n) => room.sendToViewers(pick('chest', n), 'told', { line: `near ${n}` }),
  'Room.warn': ({ room, player }, n) => room.warn(player(n), `warning ${n}`),
  'Room.setAttributes': ({ room }, n) => room.setAttributes({ round: room.attributes.round + 1, winner: `w${n}` }),
  'Room.setAttributes, removed': ({ room }) => room.setAttributes({ winner: undefined }),
  'Room.setAttributes, an object': ({ room }, n) => room.setAttributes({ top: [{ name: 'new', score: n }] }),
  'Room.attributes': ({ room }, n) => room.attributes.top.push({ name: 'bob', score: n }),
  'Room.attributes, nested': ({ room }) => room.attributes.top.map((entry) => ++entry.score),
  'Room.setLevel': ({ room }, n) => room.setLevel({ name: `level ${n}` }),
  'Room.state': ({ room }, n) => room.state.deck.push({ card: n }),
  'Room.state, a key': ({ room }, n) => Object.assign(room.state.hands, { [`p${n}`]: room.state.deck.length }),
  'Room.list': ({ room }, n) => room.list({ state: n % 2 ? 'closed' : 'open', attributes: { mode: n } }),
  'Room.setSeats': ({ room }, n) => room.setSeats(1 + (n % 4)),
  'Room.setGrace': ({ room }, n) => room.setGrace(n % 2 ? 'match' : 20_000 + n),
  'Player.setGrace': ({ player }, n) => player(n).setGrace(n % 2 ? undefined : 30_000 + n),
  'Room.schedule': ({ room, keepTimer }, n) => keepTimer(room.schedule('ring', TICK_MS * (n % 8), n % 3)),
  'Room.scheduleEvery': ({ room, keepTimer }, n) => keepTimer(room.scheduleEvery('ring', TICK_MS * 4, n % 3)),
  'Room.unschedule': ({ room }, n) => room.unschedule('ring', n % 2 ? undefined : half(n) % 3),
  'Timer.cancel': ({ timer }, n) => timer(n).cancel(),
  'Room.effect': ({ room }, n) => room.effect('pay', n),
  'Room.effect, with a key': ({ room }, n) => [0, 1, 2].map((at) => room.effect('pay', n + at, { key: `k${n % 2}` })),
  'Room.effect, that answers': ({ room }, n) => room.effect('order', n),
  'Room.effect, that answers to a character': ({ room, player }, n) => room.effect('order', n, { player: player(n) }),
  'Room.call': ({ room, keep }, n) => room.call(() => keep(room.spawn('chest', chestOf(n)))),
  'Room.save': ({ room }) => void room.save(),
  'Room.rate': ({ room }, n) => room.rate(n % 2 ? [1, 2] : [2, 1]),
  'Room.random': ({ room }) => room.random(),
  'Room.randomInt': ({ room }, n) => room.randomInt(n, n + 7),
  'Room.pick': ({ room }, n) => room.pick([n, n + 1]),
  'Room.shuffle': ({ room }, n) => room.shuffle([n, n + 1]),
  'Player.setAttributes': ({ player }, n) => player(n).setAttributes({ score: player(n).attributes.score + 1 }),
  'Player.attributes': ({ player }, n) => player(n).attributes.badges.push(n),
  'Player.team': ({ player }, n) => (player(n).team = player(n).team === 1 ? 2 : 1),
  'Player.watch': ({ player }, n) => player(n).watch(player(n + 1), { msAgo: (n % 2) * 100, forMs: 300 }),
  'Player.watch, ended': ({ room }) => [...room.players.values()].map((player) => player.watch(undefined)),
  'Character.change': ({ player }, n) => character.change(player(n), (own) => own.quests.done.push(n)),
  'Character.change, a saved field': ({ player }, n) => character.change(player(n), (own) => (own.gold += 30)),
  'Character.change, a trade': ({ player }, n) =>
    character.change([player(n), player(n + 1)], (a, b) => {
      a.fame -= 1
      b.quests.open[`q${n % 2}`] = n
      b.bag.push(...a.bag.splice(0, 1))
    }),
  // Little happens after these, so they come last.
  'Room.kick': ({ room, player }, n) => room.kick(player(n), `kick ${n}`),
  'Room.allowReturn'({ room, player }, n) {
    room.kick(player(n), `kick ${n}`)
    room.allowReturn()
  },
  'Room.liftKick'({ room, player }, n) {
    room.kick(player(n), `kick ${n}`)
    room.liftKick(room.kicks[0]?.id ?? '')
  },
  'Room.travel': ({ room, player }, n) => room.travel(player(n + 1), { room: 'cave', options: { n } }),
  'Room.close': ({ room }, n) => room.close(`close ${n}`),
}

/** The members that change nothing, by type. */
export const READ_ONLY: Readonly<Record<string, string>> = {
  Room: 'board canSpawn effectsDone find id joining kicks level options players ranked seats stats tick world',
  Player: 'awayMs connected hasLeft id identity idleMs isBot options seat stats watching',
  EntityBase: 'alive id type',
  List: 'at find findIndex includes indexOf max toArray',
  Grid: 'cellSize get has height width',
  Character: 'of',
  Timer: '',
  Physics2: 'body fields isResting',
  // Only `opaque` stays outside a transaction.
  StepContext: 'areTeammates canSpawn dt inputOf level opaque predicting seenBy tick world',
}
