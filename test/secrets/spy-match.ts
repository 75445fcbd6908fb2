/**
 * Plays a list of moves in a game of spy-game.ts, twice. Open moves are the same in both matches. Secret moves have another
 * value in each, or happen in only one. All clients but the spy must get the same bytes.
 */
import type { TestMatch, TestNetwork, TestPlayer, TestSpectator } from 'tickmesh/testing'
import { compareMatches } from '../../tickmesh/src/testing/secret/test-secret.ts'
import { asksForAllInputs } from './asks-for-all-inputs.ts'
import { BULLET_TICKS, type Design, FAR, type Order, type SpyRoom, type SpyShape, spyGame } from './spy-game.ts'

const TICK_MS = 1000 / 60
/** The spy has a perfect network, so its inputs take effect within this time. */
const INPUT_MS = 300

class Scene {
  readonly match: TestMatch<SpyShape>
  readonly design: Design
  readonly rival: TestPlayer<SpyShape>
  readonly spy: TestPlayer<SpyShape>
  readonly others: TestPlayer<SpyShape>[] = []
  readonly spectators: TestSpectator<SpyShape>[] = []
  isSpyHidden = false

  constructor(match: TestMatch<SpyShape>, design: Design, rival: TestPlayer<SpyShape>, spy: TestPlayer<SpyShape>) {
    this.match = match
    this.design = design
    this.rival = rival
    this.spy = spy
  }

  get hasInterest(): boolean {
    return this.design.hasGrid || this.design.hasVisible
  }

  /** Runs as a call of the rules, with the spy's hero. */
  call(change: (room: SpyRoom, hero: SpyRoom['world']['hero'] extends Iterable<infer Hero> ? Hero : never) => unknown) {
    const { room } = this.match
    const hero = room.world.hero.ownedBy(this.spy.seat)
    if (hero === undefined) throw new Error('The spy has no hero.')
    room.call(() => void change(room, hero))
  }

  order(order: Order): void {
    this.call((_, hero) => Object.assign(hero, { order }))
  }

  get spyOnServer() {
    const player = this.match.room.players.get(this.spy.seat)
    if (player === undefined) throw new Error('The spy has left.')
    return player
  }

  /** Where a secret entity goes: among the players if `visible` hides it, and else far away. */
  hidden(value: number) {
    return { x: this.design.hasVisible ? 100 + value : FAR + value, y: 100, isSecret: true }
  }
}

type Open = (scene: Scene, value: number) => unknown

interface Secret {
  /** The move is skipped if the rules would not hide it now. */
  readonly isSafe?: (scene: Scene) => boolean
  readonly act: (scene: Scene, value: number) => unknown
  /** Both matches wait this long before and after the move, and then run `undo`. */
  readonly beforeMs?: number
  readonly afterMs?: number
  readonly undo?: (scene: Scene) => unknown
}

/** The spy vanishes in its step. Its exit is a secret, which the move `exit` sets. */
async function vanish(scene: Scene, order: Order, isPossible: boolean): Promise<void> {
  if (!isPossible || scene.isSpyHidden) return
  scene.order(order)
  await scene.match.run(TICK_MS + 1)
  scene.isSpyHidden = true
}

function appear(scene: Scene, value: number, teleports: boolean): void {
  if (!scene.isSpyHidden) return
  scene.isSpyHidden = false
  scene.call((room, hero) => {
    // What a ghost has shot would appear with it.
    for (const bullet of [...room.world.bullet]) if (bullet.owner === hero.owner) room.despawn(bullet)
    Object.assign(hero, { x: 100 + value, tint: value, isCloaked: false })
    if (teleports) hero.teleported()
    room.state.ghosts = []
  })
}

export const OPEN = {
  wait: () => {},
  walk: ({ rival }, value) => rival.hold({ move: { x: value % 2 ? 1 : -1, y: 0 }, wave: value > 50 }),
  stop: ({ rival }) => rival.release(),
  fire: ({ rival }) => rival.press('fire'),
  plan: ({ rival }, value) => rival.send('plan', { value }),
  async spyShoots(scene) {
    if (scene.isSpyHidden) return
    scene.order('shoot')
    await scene.match.run(TICK_MS + 1)
  },
  /** Only the spy's own client decides the tick of this shot. */
  async spyFires({ spy, match, isSpyHidden, hasInterest }) {
    if (isSpyHidden || !hasInterest) return
    spy.press('fire')
    await match.run(INPUT_MS)
  },
  coin: (scene, worth) => scene.call((room) => room.spawn('coin', { x: 100 + worth, y: 90, worth })),
  trap: (scene, value) => scene.call((room) => room.spawn('trap', { x: 100 + value, y: 90 })),
  spark: (scene) => scene.call((room) => room.spawn('bullet', { x: 120, y: 90, speed: 1 })),
  takeCoin: (scene, worth) =>
    scene.call((room) => {
      for (const coin of [...room.world.coin]) if (!coin.isSecret && coin.worth === worth) room.despawn(coin)
    }),
  blink: (scene, value) =>
    scene.isSpyHidden || scene.call((_, hero) => Object.assign(hero, { x: 100 + value }).teleported()),
  thunder: (scene, value) => scene.call((room) => room.emit('thunder', { value })),
  day: (scene, day) => scene.call((room) => Object.assign(room.state, { day })),
  round: (scene, round) => scene.call((room) => room.setAttributes({ round })),
  tell: (scene, value) => scene.call((room) => room.broadcast('told', { value })),
  vent: (scene) => vanish(scene, 'vent', scene.design.hasGrid),
  cloak: (scene) => vanish(scene, 'cloak', scene.design.hasVisible),
  async die(scene) {
    if (!scene.design.hasVisible || scene.isSpyHidden) return
    scene.call((room, { owner }) => room.state.ghosts.push(owner))
    scene.isSpyHidden = true
  },
  appear: (scene, value) => appear(scene, value, true),
  uncloak: (scene, value) => appear(scene, value, scene.design.hasGrid),
  async reconnect({ rival, spectators, match }, value) {
    for (const client of [rival, ...spectators]) client.disconnect()
    await match.run(value * 10)
    for (const client of [rival, ...spectators]) await client.reconnect()
  },
  async join({ others, match }) {
    if (others.length < 2) others.push(await match.join())
  },
  watch({ others: [watcher], rival, match }, value) {
    const { players } = match.room
    const [player, watched] = [players.get(watcher?.seat ?? 0), players.get(rival.seat)]
    match.room.call(() => player?.watch(watched, { msAgo: value % 2 ? 0 : 300, forMs: 1_000 }))
  },
  async spectate({ spectators, match }, value) {
    if (spectators.length < 2) spectators.push(await match.spectate({ delayMs: value % 2 ? 0 : 500 }))
  },
} satisfies Record<string, Open>

const hasInterest = (scene: Scene) => scene.hasInterest
const isSpyHidden = (scene: Scene) => scene.isSpyHidden
const onHero = (values: (value: number) => object): Secret['act'] => {
  return (scene, value) => scene.call((_, hero) => Object.assign(hero, values(value)))
}
/** An order takes one tick. */
const ordered = (order: Order, isSafe: (scene: Scene) => boolean): Secret => ({
  isSafe,
  act: (scene) => scene.order(order),
  afterMs: TICK_MS + 1,
})
const pressed = (name: 'fire' | 'fireHidden' | 'lay', isSafe: (scene: Scene) => boolean): Secret => ({
  isSafe,
  act: ({ spy }) => spy.press(name),
  afterMs: INPUT_MS,
})
const spawned = (type: 'coin' | 'trap' | 'bullet', values = {}): Secret => ({
  isSafe: hasInterest,
  act: (scene, value) => scene.call((room) => room.spawn(type, { ...scene.hidden(value), ...values })),
  // Spawns of one tick, type and owner draw their random ids in turn, so a visible one would get another id.
  afterMs: TICK_MS + 1,
})

export const SECRET = {
  bag: { act: onHero((value) => ({ bag: [value, 1, 2].slice(0, 1 + (value % 3)), diary: `${value}` })) },
  exit: { act: onHero((exit) => ({ exit })) },
  draw: ordered('draw', () => true),
  mine: { act: (scene, value) => scene.call((room) => room.world.mines.set(value % 8, 1, value)) },
  role: { act: (scene, value) => scene.call((room, { owner }) => room.state.plans.splice(owner, 1, value)) },
  plot: { act: (scene, value) => scene.call((room) => room.schedule('plot', value * 10)) },
  team: { act: (scene, value) => scene.call(() => Object.assign(scene.spyOnServer, { team: 10 + value })) },
  radio: {
    act: (scene, code) => scene.call((room) => [...room.world.radio].map((one) => Object.assign(one, { code }))),
  },
  toSpy: { act: (scene, value) => scene.call((room) => room.send(scene.spyOnServer, 'told', { value })) },
  fromSpy: { act: ({ spy }, value) => spy.send('plan', { value }) },
  vote: { act: ({ spy }, value) => spy.hold({ vote: value, plan: value }) },
  play: { act: ({ spy }, card) => spy.press('play', { card }) },
  whisper: {
    isSafe: (scene) => scene.hasInterest && scene.design.hasHears,
    act: (scene, value) => scene.call((room) => room.emit('whisper', { value })),
  },
  hiddenCoin: spawned('coin'),
  ringingCoin: spawned('coin', { rings: true, wanders: true }),
  hiddenTrap: spawned('trap'),
  hiddenSpark: spawned('bullet', { speed: 1 }),
  takeHidden: {
    act: (scene) =>
      scene.call((room) => {
        for (const one of [...room.world.coin, ...room.world.trap]) if (one.isSecret) room.despawn(one)
      }),
  },
  layByStep: ordered('lay', hasInterest),
  layByPress: pressed('lay', hasInterest),
  shootByStep: ordered('shootHidden', hasInterest),
  shootByPress: pressed('fireHidden', hasInterest),
  sneak: {
    isSafe: isSpyHidden,
    act: (scene, tint) => scene.call((_, hero) => Object.assign(hero, { x: (hero.x < FAR ? 100 : FAR) + tint, tint })),
  },
  footstep: ordered('step', isSpyHidden),
  jump: ordered('jump', isSpyHidden),
  shootUnseen: ordered('shoot', isSpyHidden),
  fireUnseen: pressed('fire', isSpyHidden),
  named: {
    isSafe: isSpyHidden,
    act: (scene, value) => scene.call((room, { id }) => room.emit('named', { who: id, value })),
  },
  toViewers: {
    isSafe: isSpyHidden,
    act: (scene, value) => scene.call((room, hero) => room.sendToViewers(hero, 'told', { value })),
  },
  /** A client gets the public inputs of each player of which it sees an entity, so the spy's bullets must be gone. */
  walkUnseen: {
    isSafe: isSpyHidden,
    beforeMs: (BULLET_TICKS + 2) * TICK_MS,
    act: ({ spy }, value) => spy.hold({ move: { x: value % 2 ? 1 : -1, y: 0 }, wave: true }),
    afterMs: INPUT_MS,
    undo({ spy, match }) {
      spy.hold({ move: { x: 0, y: 0 }, wave: false })
      return match.run(INPUT_MS)
    },
  },
} satisfies Record<string, Secret>

export interface Move {
  readonly name: keyof typeof OPEN | keyof typeof SECRET
  /** An open move uses the second. A secret move has one for each match, and does not happen with 0. */
  readonly values?: readonly [number, number]
  readonly thenMs?: number
}

export interface Plan {
  readonly design: Design
  readonly moves: readonly Move[]
  /** Of all clients but the spy. */
  readonly network?: TestNetwork
  /** How many coins jump about in sight of all. */
  readonly crowd?: number
  readonly development?: boolean
  readonly groupsTicks?: boolean
  readonly seed?: number
}

/** Throws if a client other than the spy can tell the two matches apart. `check` sees each match at its end. */
export function playPlan(plan: Plan, check?: (scene: Scene) => void): Promise<void> {
  const { design, moves, network = {}, crowd = 0, development = false, groupsTicks = false, seed = 1 } = plan
  const { game, rules } = spyGame(design)
  async function play(match: TestMatch<SpyShape>, twin: 0 | 1) {
    const rival = await match.join()
    const spy = await match.join({ network: { rttMs: 40, jitterMs: 0, loss: 0, profile: undefined } })
    const scene = new Scene(match, design, rival, spy)
    scene.call((room) => {
      // The moves may differ in nothing, which `testSecret` would refuse.
      room.state.log.push(twin)
      for (let n = 0; n < crowd; n++) room.spawn('coin', { x: 100 + n, y: 90, wanders: true })
      room.spawn('radio', { owner: scene.hasInterest ? 0 : spy.seat, x: 100, y: 100 })
    })
    await match.run(INPUT_MS)
    for (const move of moves) await make(scene, move, twin)
    check?.(scene)
    for (const { room } of [rival, spy, ...scene.others, ...scene.spectators])
      if (room.stats.checkFailures > 0) throw new Error(`The client in seat ${room.seat} could not decode a snapshot.`)
    return { rival, other: scene.others, spectator: scene.spectators }
  }
  const options = { secrets: [0, 1] as const, play, network, seed, server: { spectators: {} } }
  return compareMatches(game, rules, options, { development, groupsTicks, tapServer: asksForAllInputs })
}

async function make(scene: Scene, { name, values = [0, 7], thenMs = 100 }: Move, twin: 0 | 1): Promise<void> {
  const open: Partial<Record<string, Open>> = OPEN
  const secret = (SECRET as Partial<Record<string, Secret>>)[name]
  await open[name]?.(scene, values[1])
  if (secret !== undefined && secret.isSafe?.(scene) !== false) {
    await scene.match.run(secret.beforeMs ?? 0)
    if (values[twin] !== 0) secret.act(scene, values[twin])
    await scene.match.run(secret.afterMs ?? 0)
    await secret.undo?.(scene)
  }
  await scene.match.run(thenMs)
}
