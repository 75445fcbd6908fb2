import {
  angle,
  box,
  box3,
  capsule,
  circle,
  defineCharacter,
  defineGame,
  defineRules,
  fixed,
  grid,
  int,
  level,
  list,
  ownerOnly,
  parts,
  record,
  serverOnly,
  sphere,
  teamOnly,
  textField,
} from 'tickmesh'
import { physics3d } from 'tickmesh/physics3d'
import { Lab } from 'tickmesh/testing/advanced'
import { describe, expect, it } from 'vitest'
import { levelOutlines } from '../../server/src/features/console/minimap-level-outlines.ts'
import { reportOf } from '../../server/src/features/console/room-report.ts'
import { readInspectionQuery } from '../../server/src/features/console/tick-inspection.ts'
import { truncatedJson } from '../../server/src/features/console/truncated-json.ts'
import { runToCompletion } from '../../shared/src/time/incremental-work.ts'
import { tableWith } from '../idle/table-game.ts'

const metres = fixed(-500, 500, 1 / 16)
const place = { x: metres, y: metres }

async function roomWith(definition: object, rules: object, players = 1) {
  const game = defineGame({ id: 'shown', tickRate: 20, input: {}, entities: {}, ...definition })
  const lab = new Lab({ seed: 1, game, rules: defineRules(game, rules), development: false })
  const pages = []
  for (let n = 0; n < players; n++) pages.push(await lab.join({ path: { rttMs: 20 }, displayHz: 0 }))
  await lab.run(300)
  const room = lab.host.runner.rooms.get('main')
  return { lab, pages, room, look: (query = {}) => reportOf(room, query) }
}

describe('the report of a room', () => {
  it('prefers the names that the server has assigned, and marks one that only the client claims', async () => {
    const character = defineCharacter({ initial: { name: '' } })
    const onJoin = (_room, player) => {
      if (player.seat === 1) character.change(player, (data) => void Object.assign(data, { name: 'Saved' }))
      if (player.seat <= 2) player.setAttributes({ name: 'Attribute' })
    }
    const { lab, look } = await roomWith({ attributes: { player: { name: '' } } }, { character, onJoin }, 2)
    await lab.join({ path: { rttMs: 20 }, displayHz: 0, options: { name: 'Saved' } })
    expect(look().players.map((one) => `${one.name} ${one.isNameUnverified}`)).toEqual([
      'Saved false',
      'Attribute false',
      'Saved true',
    ])
  })

  it('has all fields, and marks those that a chosen player gets', async () => {
    const fields = {
      name: textField(8),
      bag: ownerOnly(list(record({ count: int(0, 9) }), 4)),
      health: teamOnly(int(0, 9)),
      luck: serverOnly(int(0, 9)),
    }
    const onJoin = (room, player) => {
      player.team = player.seat === 3 ? 2 : 1
      room.spawn('hero', { owner: player.seat, name: 'Ann', bag: [{ count: player.seat }], health: 5, luck: 7 })
    }
    const { look } = await roomWith({ entities: { hero: { fields } } }, { onJoin }, 3)
    expect(look().moment.table.rows[1].values).toEqual(['Ann', [{ count: 2 }], 5, 7])
    expect(look().moment.types[0].figures).toEqual([])
    expect(look({ seat: 1 }).moment.table.rows.map(({ gets }) => gets)).toEqual([
      [true, true, true, false],
      [true, false, true, false],
      [true, false, false, false],
    ])
    expect(look().players[2]).toMatchObject({ seat: 3, team: 2, link: 'WebSocket', state: 'playing' })
  })

  it('marks the entities and chunks that interest gives a player', async () => {
    const onCreate = (room) => {
      for (let x = 0; x < 100; x += 10) room.spawn('tree', { x })
      room.world.ground.set(70, 1, 3)
    }
    const { look, pages } = await roomWith(
      { entities: { hero: { fields: place }, tree: { fields: place } }, grids: { ground: grid(96, 2, int(-1, 9)) } },
      {
        onCreate,
        onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }),
        interest: { grid: { radius: 25, around: ['hero'] } },
      },
    )
    const { types, grids } = look({ seat: 1 }).moment
    const got = types[1].figures.filter(([, , isGot]) => isGot).map(([id]) => id)
    expect(got).toHaveLength(3)
    expect(got).toEqual([...pages[0].debug.server.tree].map(({ id }) => id))
    expect(grids[0].cells.flatMap((raw, at) => (raw === 0 ? [] : [[at, raw]]))).toEqual([[96 + 70, 3]])
    expect(grids[0].hidden.map(([x]) => x)).toEqual([48, 80])
  })

  it('wakes no resting room, and says what keeps another awake', async () => {
    const { lab, work, room: rules } = await tableWith({ timers: { ring() {} } })
    rules.call(() => rules.schedule('ring', 60_000, { times: 2 }))
    await work(4_100)
    const room = lab.host.runner.rooms.get('main')
    for (let n = 0; n < 8; n++) {
      expect(reportOf(room, { seat: 1, entity: 1 })).toMatchObject({ state: 'resting', awake: undefined })
      expect((await work(250)).ticks).toBe(0)
    }
    expect(reportOf(room).timers).toEqual([
      { name: 'ring', inMs: expect.closeTo(53_900, -2), everyMs: 0, data: '{times: 2}' },
    ])

    const step = (dot) => Object.assign(dot, { x: (dot.x + 1) % 10 })
    const { look } = await roomWith(
      { entities: { dot: { fields: place, step } } },
      { onCreate: (room) => void room.spawn('dot') },
    )
    expect(look().awake.because).toMatch(/^the world changes: dot.x of entity 1/)
  })

  it('lists messages in both directions, but only while a console looks', async () => {
    const { lab, ann, room: rules } = await tableWith()
    const room = lab.host.runner.rooms.get('main')
    reportOf(room)
    ann.send('say', { number: 7 })
    void ann.request('ask')
    await lab.run(200)
    rules.call(() => rules.broadcast('news'))
    expect(reportOf(room).messages.map(({ way, who, name, text }) => `${way} ${who} ${name} ${text}`)).toEqual([
      'to all news ',
      expect.stringMatching(/^to 1 ask \(answer\) \{tick: \d+\}$/),
      'from 1 ask {}',
      'from 1 say {number: 7}',
    ])
    rules.call(() => {
      for (let n = 0; n < 100; n++) rules.broadcast('news')
    })
    expect(reportOf(room).messages).toHaveLength(30)
    await lab.run(6_000)
    rules.call(() => rules.broadcast('news'))
    expect([room.parts.hooks.tap, room.parts.replication.tap]).toEqual([undefined, undefined])
  })

  it.each([
    ['without', {}],
    ['with', { interest: { visible: () => true, budgetBytesPerSecond: Infinity } }],
  ])('charges the bytes of snapshots to the fields that take them, %s interest', async (_, more) => {
    const [byte, bytes] = [int(0, 255), list(int(0, 255), 8)]
    const fields = {
      still: byte,
      noise: int(0, 65_535),
      quiet: bytes,
      loud: bytes,
      own: ownerOnly(bytes),
      secret: serverOnly(byte),
    }
    const onTick = (room) => {
      const draw = (count) => Array.from({ length: count }, () => Math.floor(room.random() * 256))
      for (const dot of room.world.dot)
        Object.assign(dot, {
          noise: Math.floor(room.random() * 65_536),
          loud: draw(8),
          own: draw(4),
          secret: draw(1)[0],
        })
    }
    const onCreate = (room) => Array.from({ length: 10 }, () => room.spawn('dot', { owner: 1 }))
    const { lab, look, room } = await roomWith({ entities: { dot: { fields } } }, { onCreate, onTick, ...more })
    const before = room.stats
    for (let n = 0; n < 10; n++) {
      look()
      await lab.run(50)
    }
    const bytesOf = Object.fromEntries(look().bytes.map(({ name, bytes }) => [name, bytes]))
    // Ten entities with 2, 8 and 4 random bytes. Sending differences costs a little more.
    for (const [name, min] of Object.entries({ 'dot.noise': 20, 'dot.loud': 80, 'dot.own': 40 })) {
      expect(bytesOf[name]).toBeGreaterThan(min)
      expect(bytesOf[name]).toBeLessThan(min * 1.6)
    }
    expect(bytesOf['dot.still'] + bytesOf['dot.quiet']).toBeLessThan(2)
    expect(bytesOf['dot.secret']).toBeUndefined()
    expect(bytesOf['(heads and checks)']).toBeGreaterThan(6)
    expect(bytesOf['(heads and checks)']).toBeLessThan(25)
    const sent = (room.stats.bytesSent - before.bytesSent) / (room.stats.framesSent - before.framesSent)
    expect(Object.values(bytesOf).reduce((sum, one) => sum + one) / sent).toBeCloseTo(1, 1)
  })

  it('changes neither the match nor what its players get', async () => {
    const step = (dot, _, ctx) => {
      dot.x = Math.floor(ctx.random() * 40)
      ctx.emit('moved', { x: dot.x })
    }
    const play = async (looks: boolean) => {
      const { lab, look, room, pages } = await roomWith(
        { entities: { dot: { fields: place, step } }, events: { moved: place } },
        { onJoin: (room, { seat }) => void room.spawn('dot', { owner: seat }), interest: { grid: { radius: 15 } } },
        2,
      )
      for (let n = 0; n < 10; n++) {
        if (looks) look({ seat: n % 3 })
        await lab.run(50)
      }
      return [room.match.sim.world.hash(), room.stats.bytesSent, JSON.stringify(pages[1].debug.server)]
    }
    expect(await play(true)).toEqual(await play(false))
  })

  it('stays small for a large room, and reaches every entity by pages', { tags: ['long'] }, async () => {
    const onCreate = (room) => {
      for (let n = 0; n < 3_000; n++) room.spawn('ant', { x: n % 100 })
      room.spawn('queen')
    }
    const entities = { ant: { fields: place, max: 3_000 }, queen: { fields: place } }
    const { look } = await roomWith({ entities, grids: { soil: grid(2_048, 2_048, int(0, 9)) } }, { onCreate })
    const { types, table, grids } = look().moment
    expect(types.map(({ figures, isCut }) => [figures.length, isCut])).toEqual([
      [1_999, true],
      [1, false],
    ])
    expect(grids[0].cells).toHaveLength(128 * 128)
    expect(look({ from: table.next }).moment.table.rows[0].id).toBe(table.rows.at(-1).id + 1)
    expect(look({ entity: 3_001 }).moment.picked.type).toBe('queen')
    const rubbish = readInspectionQuery({ type: {}, from: 'x', entity: -1, seat: 0.5 })
    expect(look(rubbish).moment.table).toEqual(table)
  })

  it('has no map and no table for a game without entities', async () => {
    const { look, room } = await roomWith({ attributes: { room: { round: 1 } } }, {})
    expect(look()).toMatchObject({ attributes: { round: 1 }, moment: { types: [], grids: [], table: undefined } })
    expect(runToCompletion(levelOutlines(room.match.sim.world))).toEqual({ walls: [], shapes: [], isCut: false })
  })
})

describe('the map', () => {
  const turned = { angle: 'turn' }
  const QUARTER = 1.5708
  const tank = parts({ gun: circle('size', { at: { x: 5 } }), gone: circle({ field: 'size', plus: -2 }) }, turned)
  it.each([
    ['a position', undefined, undefined, [1, 2, 0, 0, 0, 0]],
    ['a position with y up', 'y', undefined, [1, 3, 0, 0, 0, 0]],
    ['a box', undefined, box(4, 6, turned), [1, 2, 4, 6, 0, QUARTER]],
    ['a capsule in other fields', undefined, capsule(8, 1, { x: 'z' }), [3, 2, 8, 2, 1, 0]],
    ['a sphere', undefined, sphere(2), [1, 3, 4, 4, 2, 0]],
    ['a box with y up', 'y', box3(4, 5, 6, turned), [1, 3, 4, 6, 0, -QUARTER]],
    ['a box with z up', 'z', box3(4, 5, 6, turned), [1, 2, 4, 5, 0, QUARTER]],
    ['parts that follow fields', undefined, tank, [1, 7, 4, 4, 2, QUARTER]],
  ])('shows %s from above', async (_, up, hitbox, outline) => {
    const fields = { ...place, z: metres, turn: angle(8), size: int(0, 9) }
    const onCreate = (room) => void room.spawn('thing', { x: 1, y: 2, z: 3, turn: Math.PI / 2, size: 2 })
    const { look } = await roomWith({ up, entities: { thing: { fields, hitbox } } }, { onCreate })
    expect(look().moment.types[0].figures).toEqual([[1, 0, 1, ...outline]])
  })

  it('shows bodies and scenery by the boxes around them', { tags: ['long'] }, async () => {
    const shape = { kind: 'box', width: 4, height: 1, depth: 2 }
    const scenery = [{ shape: { ...shape, at: { x: 20, y: 0, z: 30 } } }]
    const physics = physics3d({ gravity: { x: 0, y: 0, z: 0 }, scenery })
    const crate = { fields: physics.fields, body: physics.body({ shape }) }
    const onCreate = (room) => void room.spawn('crate', { x: 1, y: 2, z: 3, qy: Math.sin(0.25), qw: Math.cos(0.25) })
    const { look, room } = await roomWith({ entities: { crate } }, { onCreate })
    expect(look().moment.types[0].figures).toEqual([[1, 0, 1, 1, 3, 4, 2, 0, expect.closeTo(-0.5)]])
    expect(runToCompletion(levelOutlines(room.match.sim.world)).walls).toEqual([[20, 30, 4, 2, 0, 0]])
  })

  it('finds walls, steep triangles and solid tiles in a level, and passes over other data', async () => {
    const layer = (cells) => ({ left: 0, top: 0, width: 2, cells })
    const data = {
      walls: [
        { x: 1, y: 2, width: 3, height: 4 },
        { x: 1, y: 2, radius: 3 },
        { ax: 0, ay: 0, bx: 4, by: 0 },
        { x: 1 },
        null,
      ],
      mesh: { points: [0, 0, 1, 6, 0, 1, 0, 3, 1, 0, 0, 9], triangles: [0, 1, 2, 0, 1, 3] },
      map: {
        orientation: 'orthogonal',
        tileWidth: 8,
        tileHeight: 8,
        tilesets: [{ tiles: [{ tile: 2, properties: { solid: true } }] }],
        // The solid tiles are in the lowest layer, one of them flipped, below a road.
        layers: [layer([2, 0x80000002, 2, 1]), layer([0, 0, 0, 3])],
      },
      other: { points: [1], triangles: ['x', null] },
    }
    const { room } = await roomWith({ level: level() }, { onCreate: (room) => room.setLevel(data) })
    expect(runToCompletion(levelOutlines(room.match.sim.world))).toEqual({
      shapes: [
        [1, 2, 3, 4, 0, 0],
        [1, 2, 6, 6, 3, 0],
        [2, 0, 4, 0, 0, 0],
      ],
      walls: [
        [3, 1, 6, 0, 0, 0],
        [8, 4, 16, 8, 0, 0],
        [4, 12, 8, 8, 0, 0],
      ],
      isCut: false,
    })
    const many = Array(3_001).fill(data.walls[0])
    expect(runToCompletion(levelOutlines({ game: room.match.game, level: many })).isCut).toBe(true)
  })
})

it('a short text ends early for long, deep and cyclic values', () => {
  const cycle = { list: [] }
  cycle.list.push(cycle)
  for (const value of [cycle, 'x'.repeat(9_999), new Uint8Array(9_999)])
    expect(truncatedJson(value, 40).length).toBeLessThan(80)
})
