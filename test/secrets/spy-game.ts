/**
 * A family of games with every kind of secret. The rules hide a player by its role in the private state, by a cloak or by
 * distance. Tests give a hero orders, which its step carries out in an exact tick, whatever the network does.
 */
import {
  bool,
  button,
  clamp,
  defineGame,
  defineRules,
  defineState,
  entityRef,
  enumeration,
  fixed,
  grid,
  int,
  list,
  ownerOnly,
  press,
  privateInput,
  publicInput,
  type RulesRoomOf,
  serverOnly,
  stateOf,
  stick,
  teamOnly,
  textField,
  watchable,
} from 'tickmesh'

export interface Design {
  readonly predict: 'own' | 'all' | 'heroes'
  readonly snapshotRate: number
  /** Whether the rules have a `grid`, and `visible`. With neither, they have no interest management. */
  readonly hasGrid: boolean
  readonly hasVisible: boolean
  /** With `hears`, which gives whispers only to ghosts, and thunder to all. */
  readonly hasHears: boolean
  readonly budgetBytesPerSecond?: number | undefined
  /** A fault in the rules, which the tests must find. */
  readonly planted?: 'view' | 'visible' | 'hears' | 'priority' | undefined
}

/** Players walk only up to HOME, and see RADIUS far. So they see nothing from FAR on. */
const HOME = 500
const RADIUS = 300
export const FAR = 3_000
export const BULLET_TICKS = 12

const place = fixed(0, 4_000, 1 / 16)
const at = { x: place, y: place }
const value = () => int(0, 99)
const ORDERS = ['none', 'shoot', 'shootHidden', 'lay', 'step', 'vent', 'cloak', 'jump', 'draw'] as const
export type Order = (typeof ORDERS)[number]

const village = defineState({
  initial: () => ({ day: 0, ghosts: [] as number[], plans: [0, 0, 0, 0, 0, 0], log: [] as number[] }),
  view: ({ day, ghosts, plans }, viewer) => ({
    day,
    plan: plans[viewer?.seat ?? 0] ?? 0,
    ghosts: ghosts.includes(viewer?.seat ?? 0) ? ghosts : [],
  }),
})
const leakyVillage = defineState({
  initial: village.initial,
  view: ({ day, ghosts, plans }) => ({ day, plan: Math.max(...plans), ghosts }),
})

function gameOf({ predict, snapshotRate }: Design) {
  return defineGame({
    id: 'spies',
    maxPlayers: 5,
    snapshotRate,
    watch: watchable({ maxMsAgo: 500 }),
    predict: predict === 'heroes' ? ({ type }) => type === 'hero' : predict,
    state: stateOf<typeof village>(),
    attributes: { room: { round: 0 } },
    input: {
      move: stick(),
      wave: publicInput(button()),
      vote: value(),
      plan: privateInput(value()),
      fire: press(),
      fireHidden: press(),
      lay: press(),
      play: press({ card: value() }),
    },
    events: {
      shot: at,
      footstep: at,
      vanished: at,
      arrived: at,
      named: { who: entityRef(), value: value() },
      whisper: { value: value() },
      thunder: { value: value() },
    },
    commands: { lay: { by: entityRef() } },
    messages: { toServer: { plan: { value: value() } }, toClient: { told: { value: value() } } },
    grids: { mines: grid(8, 8, serverOnly(value())) },
    entities: {
      hero: {
        fields: {
          ...{ ...at, tint: value(), waves: bool(), isCloaked: bool() },
          ...{ choice: ownerOnly(int(0, 999)), bag: ownerOnly(list(value(), 4)), diary: ownerOnly(textField(8)) },
          ...{ order: serverOnly(enumeration(...ORDERS)), exit: serverOnly(value()), drawn: serverOnly(value()) },
        },
        motion(hero, { move }, dt) {
          hero.x = hero.x < FAR ? clamp(hero.x + move.x * 200 * dt, 0, HOME) : clamp(hero.x + move.x, FAR, FAR + HOME)
        },
        step(hero, input, ctx) {
          ctx.move(hero)
          hero.waves = input.wave
          hero.choice = input.vote + input.plan + (input.play ? input.play.card : 0)
          const order = ctx.predicting ? 'none' : hero.order
          const { x, y } = hero
          if (input.fire || order === 'shoot') {
            ctx.spawn('bullet', { x, y, speed: 60 + Math.floor(ctx.random() * 39), isSecret: hero.isCloaked })
            ctx.emit('shot', hero)
          }
          if (input.fireHidden || order === 'shootHidden') ctx.spawn('bullet', { x: FAR, y, speed: 9, isSecret: true })
          if (input.lay || order === 'lay') ctx.command('lay', { by: hero.id })
          if (ctx.predicting) return
          hero.order = 'none'
          if (order === 'step') ctx.emit('footstep', hero)
          if (order === 'draw') hero.drawn = Math.floor(ctx.secretRandom() * 99)
          if (order === 'jump') hero.teleported()
          if (order !== 'vent' && order !== 'cloak') return
          ctx.emit('vanished', hero)
          if (order === 'cloak') hero.isCloaked = true
          else hero.teleported()
          hero.x = order === 'vent' ? FAR + hero.exit : x + hero.exit
          hero.tint = hero.exit
          ctx.emit('arrived', hero)
        },
      },
      bullet: {
        max: 64,
        fields: { ...at, speed: value(), age: value(), isSecret: bool() },
        motion(bullet, _held, dt) {
          bullet.y += bullet.speed * dt
        },
        step(bullet, _input, ctx) {
          ctx.move(bullet)
          if (++bullet.age > BULLET_TICKS || (bullet.speed === 1 && bullet.age > 1)) ctx.despawn(bullet)
        },
      },
      coin: {
        max: 128,
        fields: { ...at, worth: value(), isSecret: bool(), wanders: bool(), rings: bool() },
        step(coin, _input, ctx) {
          if (coin.wanders) coin.y = 50 + Math.floor(ctx.random() * 100)
          if (coin.rings && ctx.tick % 7 === 0) ctx.emit('footstep', coin)
        },
      },
      trap: { max: 64, fields: { ...at, isSecret: bool() } },
      radio: { fields: { ...at, code: teamOnly(value()) } },
    },
  })
}

export type SpyGame = ReturnType<typeof gameOf>
export type SpyShape = NonNullable<SpyGame['shape']>
export type SpyRoom = RulesRoomOf<SpyGame>

export function spyGame(design: Design) {
  const { hasGrid, hasVisible, hasHears, budgetBytesPerSecond, planted } = design
  const game = gameOf(design)
  const isGhost = (room: SpyRoom, seat = 0) => room.state.ghosts.includes(seat)
  const base = defineRules(game, {
    state: planted === 'view' ? leakyVillage : village,
    onJoin(room, player) {
      player.team = player.seat
      room.spawn('hero', { owner: player.seat, x: 100 + 20 * player.seat, y: 100 })
    },
    commands: {
      lay: (room, { by }) => void room.spawn('trap', { owner: room.find(by)?.owner ?? 0, x: FAR, isSecret: true }),
    },
    messages: {
      plan(room, { seat }, { value }) {
        room.state.plans[seat] = value
      },
    },
    timers: { plot: (room) => void room.state.log.push(room.tick) },
  })
  const interest: typeof base.interest = {
    ...(budgetBytesPerSecond !== undefined && { budgetBytesPerSecond }),
    ...(hasGrid && {
      grid: { radius: RADIUS },
      center: (room, viewer) => (viewer ? room.world.hero.ownedBy(viewer.seat) : { x: 150, y: 100 }),
    }),
    ...(hasVisible && {
      visible(room, viewer, entity) {
        if (entity.type === 'radio') return true
        if (planted === 'visible' && viewer === undefined) return true
        if (isGhost(room, entity.owner) && !isGhost(room, viewer?.seat)) return false
        return entity.type === 'hero' ? !entity.isCloaked : !entity.isSecret
      },
    }),
    ...(hasHears && {
      hears(room, viewer, event, _fields, isSeen) {
        if (event === 'whisper') return isGhost(room, viewer?.seat)
        return isSeen || event === 'thunder' || (planted === 'hears' && event === 'footstep')
      },
    }),
    ...(planted === 'priority' && {
      priority: (room, _viewer, { id }) => ((id + room.world.trap.count) % 2 === 0 ? 1 : 50),
    }),
  }
  return { game, rules: hasGrid || hasVisible ? { ...base, interest } : base }
}
