/**
 * Lag compensation without events: positions that only a hitbox or an index names, a hitbox beside `x` and `y`, and predicted
 * darts with short lives. Stored files belong to this game, so it must not change.
 */
import { circle, cos, defineGame, defineRules, fixed, int, linear, placeIndex, press, sin, stick } from 'tickmesh'

const place = fixed(-64, 64, 1 / 256)
const sum = int(0, 1_000_000)
const add = (total: number, value: number) => (total + Math.floor(Math.abs(value) * 256)) % 1_000_000

export function programWith(options: object, hasBug: boolean) {
  const game = defineGame({
    ...options,
    id: 'gallery',
    tickRate: 30,
    snapshotRate: 15,
    input: { move: stick(), act: press(), jump: press(), fail: press() },
    attributes: { room: { birds: 0 }, player: { name: '' } },
    entities: {
      hero: {
        max: 4,
        fields: { x: place, y: place, chestX: place, chestY: place, ranges: sum, near: sum, darts: sum, food: sum },
        hitbox: circle(1, { x: 'chestX', y: 'chestY' }),
        step(hero, { move, act, jump, fail }, ctx) {
          if (hasBug && fail && !ctx.predicting) throw new Error(`seat ${hero.owner} failed in tick ${ctx.tick}`)
          hero.x += move.x / 8 - hero.x / 64
          hero.y += move.y / 8 - hero.y / 64
          hero.chestX = hero.x + 0.25
          hero.chestY = hero.y - 0.5
          if (jump) ctx.spawn('dart', { owner: hero.owner, x: hero.x, y: hero.y, vx: 6 * move.x, vy: 4 })
          if (!act) return
          const seen = ctx.seenBy(hero)
          // Only every other shot casts a ray, because a journal stores the result of a tick with a ray from the chest.
          if (ctx.tick % 2 === 0) hero.ranges = add(hero.ranges, seen.raycast(hero, ctx.tick)?.distance ?? 0)
          seen.within(hero.x, hero.y, 5, () => void hero.near++)
          for (const dart of seen.world.dart) hero.darts = add(hero.darts, dart.y)
          seen.world.crumb.within(hero.x, hero.y, 6, () => void hero.food++)
        },
      },
      dart: {
        max: 32,
        fields: { x: place, y: place, vx: place, vy: place, age: int(0, 100) },
        hitbox: circle(0.5),
        motion: linear(['x', 'vx'], ['y', 'vy']),
        step(dart, _input, ctx) {
          ctx.move(dart)
          if (++dart.age > 15) ctx.despawn(dart)
        },
      },
      bird: {
        max: 16,
        fields: { left: place, top: place, age: int(0, 100), crumbs: sum, ranges: sum },
        hitbox: circle(1.5, { x: 'left', y: 'top' }),
        step(bird, _input, ctx) {
          bird.left += cos(bird.id) / 16
          bird.top += sin(bird.id) / 16
          ctx.world.crumb.within(bird.left, bird.top, 4, () => void bird.crumbs++)
          if (bird.age % 20 === 10)
            bird.ranges = add(bird.ranges, ctx.seenBy(bird).raycast(bird, bird.id)?.distance ?? 0)
          if (++bird.age > 50) ctx.despawn(bird)
        },
      },
      crumb: { max: 8, fields: { column: place, line: place }, index: placeIndex({ x: 'column', y: 'line' }) },
    },
  })
  const rules = defineRules(game, {
    onCreate(room) {
      for (let n = 0; n < 8; n++) room.spawn('crumb', { column: 5 * cos(n), line: 5 * sin(n) })
      room.scheduleEvery('bird', 400)
    },
    onJoin(room, player) {
      player.setAttributes({ name: `player ${player.seat}` })
      room.spawn('hero', { owner: player.seat, x: 2 * player.seat - 4 })
    },
    timers: {
      bird(room) {
        const birds = room.attributes.birds + 1
        room.spawn('bird', { left: 4 * cos(birds), top: 4 * sin(birds) })
        room.setAttributes({ birds })
      },
    },
  })
  return { game, rules }
}
