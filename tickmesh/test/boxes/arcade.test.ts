/** Plays the same inputs with `moveBox`, on fields that round, and with the `World` of Phaser's Arcade physics. */
import { createRequire } from 'node:module'
import { moveBox, separateBoxes } from 'tickmesh'
import { describe, expect, test } from 'vitest'
import type { BoxOptions } from '../../../shared/src/movement/box-types.ts'
import { boxWorld, CELL, DT, NO_WALLS } from './box-world.ts'

const load = createRequire(import.meta.url)

/** Left, top, width and height, in cells: a floor, two walls, a ledge, a ceiling and a hurdle. */
const BLOCKS = [
  [0, 34, 80, 2],
  [0, 0, 2, 34],
  [50, 0, 2, 34],
  [2, 30, 14, 4],
  [30, 28, 20, 2],
  [24, 33, 2, 1],
] as const
const WALLS = BLOCKS.map(([left, top, width, height]) => ({
  x: (left + width / 2) * CELL,
  y: (top + height / 2) * CELL,
  width: width * CELL,
  height: height * CELL,
}))
const SIZE = { width: 20, height: 28 }

/** Phaser's tile maps need a browser, so these are plain objects with what its `World` reads of a tile. */
function tilesOf(isSolid: (x: number, y: number) => boolean) {
  const tilemapLayer = { scaleX: 1, scaleY: 1, tileToWorldXY: (x: number, y: number) => ({ x: x * CELL, y: y * CELL }) }
  const sides = { collideLeft: true, collideRight: true, collideUp: true, collideDown: true }
  return Array.from({ length: 80 * 40 }, (_, n) => ({ x: n % 80, y: Math.floor(n / 80) }))
    .filter(({ x, y }) => isSolid(x, y))
    .map(({ x, y }) => ({
      x,
      y,
      width: CELL,
      height: CELL,
      tilemapLayer,
      layer: { callbacks: [] },
      ...sides,
      faceLeft: !isSolid(x - 1, y),
      faceRight: !isSolid(x + 1, y),
      faceTop: !isSolid(x, y - 1),
      faceBottom: !isSolid(x, y + 1),
    }))
}

interface Play extends Partial<BoxOptions> {
  readonly speed?: number
  readonly acceleration?: number
  readonly jump?: number
}

const PLAYS: Record<string, Play> = {
  'a constant speed': { gravity: 900, speed: 163, jump: 400 },
  'a bounce': { gravity: 300, bounce: 0.2, speed: 160, jump: 232 },
  'acceleration and drag': { gravity: 1000, acceleration: 600, jump: 430, arcade: { dragX: 1000, maxVelocityX: 300 } },
  'a capped jump': {
    gravity: 1000,
    acceleration: 600,
    jump: 500,
    arcade: { dragX: 1000, maxVelocityX: 300, maxVelocityY: 410 },
  },
  'a maximum speed': { gravity: 800, acceleration: 900, jump: 500, arcade: { dragX: 300, dragY: 100, maxSpeed: 350 } },
  'no gravity': { acceleration: 500, bounce: 0.5, arcade: { dragX: 200, dragY: 350, maxSpeed: 240 } },
}

describe.each(['phaser', 'phaser3'])('compared with %s', (name) => {
  const [World, Body] = ['World', 'Body'].map((file) =>
    load(load.resolve(`${name}/package.json`).replace('package.json', `src/physics/arcade/${file}.js`)),
  )

  function arcadeOf({ gravity = 0, bounce = 0, arcade = {} }: Play, ...places: { x: number; y: number }[]) {
    const world = new World({ sys: { scale: {} } }, { gravity: { y: gravity } })
    const bodies = places.map(({ x, y }) => {
      const body = new Body(world).setSize(SIZE.width, SIZE.height, false).setBounce(bounce, bounce)
      body.position.set(x - SIZE.width / 2, y - SIZE.height / 2)
      body.setDrag(arcade.dragX ?? 0, arcade.dragY ?? 0).setMaxSpeed(arcade.maxSpeed ?? -1)
      return world.add(body.setMaxVelocity(arcade.maxVelocityX ?? 1e4, arcade.maxVelocityY ?? 1e4))
    })
    return { world, bodies }
  }

  const cases = Object.entries(PLAYS).flatMap(([what, play]) => ['cells', 'walls'].map((on) => ({ what, on, play })))
  test.each(cases)('ten seconds with $what stay within a pixel, on $on', ({ play, on }) => {
    const { speed, acceleration = 0, jump, ...rest } = play
    const options = { ...SIZE, arcade: {}, ...rest, ...(on === 'cells' && { solidGrid: 'ground' }) }
    const { ground, spawn } = boxWorld(1 / 1024)
    for (const [left, top, width, height] of BLOCKS) ground.fill(left, top, width, height, 1)
    const tiles = tilesOf((x, y) => ground.get(x, y) === 1)
    const box = spawn({ x: 101, y: 440 })
    const {
      world,
      bodies: [body],
    } = arcadeOf(play, box)
    const met = new Set<string>()
    let grounded = false
    let worst = 0
    for (let tick = 0; tick < 600; tick++) {
      const run = [0, 1, 1, 0, 1, 1, 1, 1, -1, 0][Math.floor(tick / 60)] as number
      const ay = jump === undefined && tick % 150 < 100 ? acceleration : 0
      if (speed !== undefined) box.vx = body.velocity.x = run * speed
      if (jump !== undefined && tick % 200 >= 190) {
        if (grounded) box.vy = -jump
        if (body.blocked.down) body.velocity.y = -jump
      }
      body.setAcceleration(run * acceleration, ay)
      world.update(0, 1000 * DT)
      world.collideSpriteVsTilesHandler(
        body,
        tiles.filter(({ x }) => Math.abs(x * CELL - body.x) < 3 * CELL),
        undefined,
        undefined,
        undefined,
        false,
        true,
      )
      const blocked = moveBox(box, DT, on === 'cells' ? NO_WALLS : WALLS, options, run * acceleration, ay)
      grounded = blocked.down
      for (const [side, isBlocked] of Object.entries(blocked)) if (isBlocked) met.add(side)
      if (jump !== undefined) expect(grounded, `tick ${tick}`).toBe(body.blocked.down)
      worst = Math.max(worst, Math.hypot(box.x - body.center.x, box.y - body.center.y))
    }
    expect(worst).toBeLessThan(1)
    expect([...met]).toEqual(expect.arrayContaining(['down', 'right']))
  })

  test.each([0, 0.5, 1])('two boxes with a bounce of %s part in the same way', (bounce) => {
    const { spawn } = boxWorld(1 / 1024)
    const boxes = [spawn({ x: 0, vx: 200 }), spawn({ x: 101, y: 5, vx: -50 })] as const
    const options = { ...SIZE, bounce, arcade: {} }
    const { world, bodies } = arcadeOf(options, ...boxes)
    for (const [n, box] of boxes.entries()) bodies[n].velocity.x = box.vx
    for (let tick = 0; tick < 60; tick++) {
      world.update(0, 1000 * DT)
      world.separate(...bodies)
      for (const box of boxes) moveBox(box, DT, NO_WALLS, options)
      separateBoxes(boxes[0], options, boxes[1], options, NO_WALLS)
    }
    for (const [n, box] of boxes.entries()) expect(box.x).toBeCloseTo(bodies[n].center.x, 0)
  })
})
