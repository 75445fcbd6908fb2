/** Tests that the server judges riders and joined bodies where each client draws them. */
import {
  bool,
  defineBots,
  defineGame,
  entityRef,
  fixed,
  int,
  level,
  openJournal,
  platformAt,
  platformRef,
  press,
  Replay,
  solidMesh,
  walk,
  watchable,
} from 'tickmesh'
import { physics2d } from 'tickmesh/physics2d'
import { testMatch } from 'tickmesh/testing'
import { Lab } from 'tickmesh/testing/advanced'
import { expect, it } from 'vitest'
import { LIFT_STEP, liftsGame, playLifts } from './lifts.ts'

const path = { rttMs: 200 }
const place = fixed(-100, 100, 1 / 1024)
const square = (y: number, half: number) => ({
  points: [-half, y, -half, -half, y, half, half, y, half, half, y, -half],
  triangles: [0, 1, 2, 0, 2, 3],
})
/** It waits until the monster has landed. */
const ferry = { ...square(5, 2), path: [0, 0, 0, 0, 0.3, 0, 0, 0, 10.3, 40, 0, 0, 20, 0, 0, 0] }

/** A shot stores in `lead` how far ahead of its place at the moment of playback it has found the monster. */
const ferryGame = defineGame({
  id: 'ferry',
  up: 'y',
  level: level(),
  watch: watchable(),
  input: { shoot: press() },
  entities: {
    monster: {
      fields: {
        x: place,
        y: place,
        z: place,
        vx: place,
        vy: place,
        vz: place,
        grounded: bool(),
        tick: int(0, 1e9),
        on: platformRef(),
      },
      step(monster, _input, ctx) {
        monster.tick = ctx.tick
        walk(monster, ctx.dt, solidMesh(ctx.level), { radius: 0.4, height: 1.8 })
      },
    },
    player: {
      fields: { lead: place, shots: int(0, 1e6) },
      step(player, { shoot }, ctx) {
        if (!shoot || ctx.predicting) return
        const seen = ctx.seenBy(player)
        player.lead = seen.world.monster.at(0).x - platformAt(ferry, seen.tick / 60).x
        player.shots++
      },
    },
  },
})
const ferryRules = {
  onCreate(room) {
    room.setLevel({ ...square(0, 50), platforms: [ferry] })
    room.spawn('monster', { y: 5.05 })
  },
  onJoin: (room, { seat }) => void room.spawn('player', { owner: seat }),
}

function recordedLab(game, rules) {
  const parts: Uint8Array[] = []
  const sink = { write: (bytes: Uint8Array) => void parts.push(bytes.slice()), end: () => {} }
  const lab = new Lab({ game, rules, seed: 1, record: () => ({ sink, startedAt: '' }) })
  const room = () => lab.host.rooms.get('main')
  const leads = () => [...room().world.player].map(({ lead }) => lead)
  /** Ends the match, and returns the leads at the end of its replay. A replay that diverges throws. */
  const replayed = async () => {
    room().call(() => room().close())
    await lab.run(100)
    const replay = new Replay(openJournal(new Uint8Array(Buffer.concat(parts)), game))
    while (replay.step());
    return [...replay.world.byName.player].map(({ lead }) => lead)
  }
  const shoot = async (...clients) => {
    for (const client of clients) client.press('shoot')
    await lab.run(400)
    return leads()
  }
  return { lab, room, shoot, replayed }
}

it('a rider is judged where clients draw it, and the recording replays', async () => {
  const { lab, room, shoot, replayed } = recordedLab(ferryGame, ferryRules)
  const [ann, bob] = [await lab.join({ path }), await lab.join({ path })]
  await lab.run(1_000)
  expect(Math.min(...(await shoot(ann, bob)))).toBeGreaterThan(0.7)
  await shoot(ann)
  const leads = await shoot(bob)
  expect([...room().world.player].map(({ shots }) => shots)).toEqual([2, 2])
  expect(await replayed()).toEqual(leads)
})

it('a direct bot is judged in the past, where it sees riders, and the recording replays', async () => {
  const bots = defineBots(ferryGame, { fill: 2, direct: true, play: () => ({ shoot: true }) })
  const match = testMatch(ferryGame, ferryRules, { bots, record: true })
  await match.join()
  await match.run(2_000)
  const [bot] = match.state('player').filter(({ shots }) => shots > 0)
  expect(Math.abs(bot.lead)).toBeLessThan(0.1)
  const replay = new Replay(openJournal(await match.recording(), ferryGame))
  while (replay.step());
  expect(replay.world.byName.player.ownedBy(bot.owner).shots).toBeGreaterThan(0)
})

it('a kill cam shows a rider as its subject drew it', { tags: ['long'] }, async () => {
  const { lab, room } = recordedLab(ferryGame, ferryRules)
  await lab.join({ path })
  const watcher = await lab.join({ path })
  let off = Number.NaN
  watcher.onFrame(({ monster }, { tick }) => {
    off = (monster.at(0)?.x ?? 0) - platformAt(ferry, tick / 60).x
  })
  room().call(() => room().players.get(2).watch(room().players.get(1)))
  await lab.run(1_500)
  expect(Math.abs(off)).toBeLessThan(0.1)
})

it('a joined body is judged where clients draw it, and the recording replays', { tags: ['long'] }, async () => {
  const physics = physics2d({})
  const ball = (options) => physics.body({ shape: { kind: 'circle', radius: 0.3 }, turns: false, ...options })
  const joints = [{ kind: 'fixed', to: 'held', at: { x: 0, y: -4 }, atOther: { x: 0, y: 4 } }]
  const game = defineGame({
    id: 'pole',
    input: { shoot: press() },
    entities: {
      player: {
        fields: { ...physics.fields, lead: place },
        body: ball({ mass: 20 }),
        step(player, { shoot }, ctx) {
          player.vx = 6
          if (shoot && !ctx.predicting) player.lead = ctx.seenBy(player).world.pot.at(player.owner - 1).x - player.x
        },
      },
      pot: { fields: { ...physics.fields, held: entityRef() }, body: ball({ mass: 2, joints }) },
    },
  })
  const onJoin = (room, { seat }) => {
    room.spawn('pot', { y: seat * 30 + 8, held: room.spawn('player', { owner: seat, y: seat * 30 }).id })
  }
  const { lab, shoot, replayed } = recordedLab(game, { onJoin })
  const [ann, bob] = [await lab.join({ path }), await lab.join({ path })]
  await lab.run(1_000)
  expect(Math.max(...(await shoot(ann, bob)).map(Math.abs))).toBeLessThan(0.2)
  const leads = await shoot(bob)
  expect(await replayed()).toEqual(leads)
})

it('shots follow a slide onto a parent', { tags: ['long'] }, async () => {
  const judged = []
  const drawn = []
  const game = liftsGame('lifts', {}, ({ world }) => void judged.push({ ...world.hero.ownedBy(1) }))
  const { lab, hopper, rival, screens } = await playLifts(game, 100)
  hopper.press('jump')
  await lab.run(600)
  for (let shot = 0; shot < 12; shot++) {
    await lab.run(50)
    drawn.push(screens.rival.at(-1).x)
    rival.press('shoot')
  }
  await lab.run(400)
  const errors = judged.flatMap(({ x, on }, n) => (on === 0 ? [] : Math.abs(x - drawn[n])))
  expect(errors.length).toBeGreaterThan(4)
  expect(Math.max(...errors)).toBeLessThan(2 * LIFT_STEP)
})
