/** Tests that the server judges riders and joined bodies where each client draws them, also one of an earlier release. */
import { CONTROL, decodeControl, type Lane, type Link, packControl } from '@tickmesh/shared/internal'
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
import { LinkSniffer } from '../../tickmesh/src/commands/bench/link-sniffer.ts'
import { LIFT_STEP, liftsGame, playLifts } from './lifts.ts'

const path = { rttMs: 200 }
const place = fixed(-100, 100, 1 / 1024)
const square = (y: number, half: number) => ({
  points: [-half, y, -half, -half, y, half, half, y, half, half, y, -half],
  triangles: [0, 1, 2, 0, 2, 3],
})
/** It waits until the monster has landed. */
const ferry = { ...square(5, 2), path: [0, 0, 0, 0, 0.3, 0, 0, 0, 10.3, 40, 0, 0, 20, 0, 0, 0] }

/** Removes `drawsCarried`, or another flag, from the client's hello while `isEarlier` returns true. */
const asEarlier =
  (isEarlier = () => true, flag = 'drawsCarried') =>
  (link: Link): Link => {
    const send = (lane: Lane, bytes: Uint8Array): void => {
      const decoded = bytes[0] === CONTROL ? decodeControl(bytes.subarray(1)) : undefined
      const { [flag]: said, ...hello } = Object(decoded?.ok === true ? decoded.value : {})
      link.send(lane, said !== undefined && isEarlier() ? packControl(hello) : bytes)
    }
    return Object.assign(new LinkSniffer(link, {}), { send })
  }

/** A shot stores in `lead` how far ahead of its place at the moment of playback it has found the monster. */
const ferryOf = (edition?: number) =>
  defineGame({
    id: 'ferry',
    edition,
    up: 'y',
    level: level(),
    watch: watchable(),
    input: { shoot: press() },
    entities: {
      monster: {
        fields: { x: place, y: place, z: place, vx: place, vy: place, vz: place, grounded: bool(), tick: int(0, 1e9) },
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
const ferryGame = ferryOf()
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
    room().close()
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

it('a rider is judged for each client as it draws it, and the recording replays', async () => {
  const { lab, room, shoot, replayed } = recordedLab(ferryGame, ferryRules)
  const [fresh, earlier] = [await lab.join({ path }), await lab.join({ path, tapClient: asEarlier() })]
  await lab.run(1_000)
  const [carried, past] = await shoot(fresh, earlier)
  expect(carried).toBeGreaterThan(0.7)
  expect(Math.abs(past)).toBeLessThan(0.1)
  await shoot(fresh)
  const leads = await shoot(earlier)
  expect([...room().world.player].map(({ shots }) => shots)).toEqual([2, 2])
  expect(await replayed()).toEqual(leads)
})

it('in edition 1, a rider is drawn and judged in the past', async () => {
  const { lab, shoot } = recordedLab(ferryOf(1), ferryRules)
  const client = await lab.join({ path })
  let off = Number.NaN
  client.onFrame(({ monster }, { viewTick }) => {
    off = (monster.at(0)?.x ?? 0) - platformAt(ferry, viewTick / 60).x
  })
  await lab.run(1_000)
  const [lead] = await shoot(client)
  expect(Math.max(Math.abs(lead), Math.abs(off))).toBeLessThan(0.1)
})

it("the seat's latest connection counts", { tags: ['long'] }, async () => {
  const { lab, shoot } = recordedLab(ferryGame, ferryRules)
  const links: Link[] = []
  const tapClient = (link: Link) => {
    links.push(link)
    return asEarlier(() => links.length !== 2)(link)
  }
  const client = await lab.join({ path, tapClient, redials: () => path })
  const areCarried: boolean[] = []
  for (let n = 0; n < 3; n++) {
    await lab.run(1_500)
    areCarried.push((await shoot(client))[0] > 0.5)
    links[n].close({ code: 'CONNECTION_LOST', message: 'The network is gone.' })
  }
  expect(areCarried).toEqual([false, true, false])
})

it('a direct bot is judged in the past, where it sees riders', async () => {
  const bots = defineBots(ferryGame, { fill: 2, direct: true, play: () => ({ shoot: true }) })
  const match = testMatch(ferryGame, ferryRules, { bots })
  await match.join()
  await match.run(2_000)
  const [bot] = [...match.room.world.player].filter(({ shots }) => shots > 0)
  expect(Math.abs(bot.lead)).toBeLessThan(0.1)
})

it.each([false, true])(
  'a kill cam shows a rider as its subject drew it (earlier client: %s)',
  { tags: ['long'] },
  async (isEarlier) => {
    const { lab, room } = recordedLab(ferryGame, ferryRules)
    await lab.join({ path, tapClient: asEarlier(() => isEarlier) })
    const watcher = await lab.join({ path })
    let off = Number.NaN
    watcher.onFrame(({ monster }, { tick, viewTick }) => {
      off = (monster.at(0)?.x ?? 0) - platformAt(ferry, (isEarlier ? viewTick : tick) / 60).x
    })
    room().players.get(2).watch(room().players.get(1))
    await lab.run(1_500)
    expect(Math.abs(off)).toBeLessThan(0.1)
  },
)

it.each([1, 2])(
  'in edition %d, a joined body is judged for each client as it draws it, and the recording replays',
  {
    tags: ['long'],
  },
  async (edition) => {
    const physics = physics2d({})
    const ball = (options) => physics.body({ shape: { kind: 'circle', radius: 0.3 }, turns: false, ...options })
    const joints = [{ kind: 'fixed', to: 'held', at: { x: 0, y: -4 }, atOther: { x: 0, y: 4 } }]
    const game = defineGame({
      id: 'pole',
      edition,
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
    const [fresh, earlier] = [await lab.join({ path }), await lab.join({ path, tapClient: asEarlier() })]
    await lab.run(1_000)
    const [carried, past] = await shoot(fresh, earlier)
    if (edition === 1) expect(carried).toBeLessThan(-0.5)
    else expect(Math.abs(carried)).toBeLessThan(0.2)
    expect(past).toBeLessThan(-0.5)
    const leads = await shoot(earlier)
    expect(await replayed()).toEqual(leads)
  },
)

it('in edition 1, shots follow a slide onto a parent only for a client that draws it', { tags: ['long'] }, async () => {
  const errorsOf = async (isEarlier: boolean) => {
    const judged = []
    const drawn = []
    const game = liftsGame('lifts', { edition: 1 }, ({ world }) => {
      const { x, on } = world.hero.ownedBy(1)
      judged.push({ x, on, across: x - world.lift.at(0).x })
    })
    const { lab, hopper, rival, screens, truth } = await playLifts(game, 100, {
      tapClient: asEarlier(() => isEarlier, 'slides'),
    })
    hopper.press('jump')
    await lab.run(600)
    for (let shot = 0; shot < 12; shot++) {
      await lab.run(50)
      drawn.push(screens.rival.at(-1).x)
      rival.press('shoot')
    }
    await lab.run(400)
    // An earlier client draws the hero in its final place on the lift at once.
    return judged.flatMap(({ x, on, across }, n) =>
      on === 0 ? [] : Math.abs(isEarlier ? across - truth.at(-1).across : x - drawn[n]),
    )
  }
  const [earlier, present] = [await errorsOf(true), await errorsOf(false)]
  expect(present.length).toBeGreaterThan(4)
  expect(Math.max(...earlier)).toBeLessThan(0.1)
  expect(Math.max(...present)).toBeLessThan(2 * LIFT_STEP)
})
