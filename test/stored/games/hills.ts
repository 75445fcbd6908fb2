/**
 * `walk` with jumps on ramps, and shots at the rider of a moving platform. `grounded` is a plain field, and no type has a
 * `platformRef`. Stored files belong to this game, so it must not change.
 */
import {
  bool,
  cos,
  defineGame,
  defineRules,
  fixed,
  int,
  type LevelMesh,
  level,
  press,
  sin,
  solidMesh,
  sphere,
  stick,
  walk,
} from 'tickmesh'

const place = fixed(-256, 256, 1 / 256)
const speed = fixed(-64, 64, 1 / 1024)
const sum = int(0, 1_000_000)
const add = (total: number, value: number) => (total + Math.floor(Math.abs(value) * 256)) % 1_000_000

/** A strip along x, with these points as its profile. */
function strip(profile: readonly (readonly [x: number, y: number])[], halfWidth: number): LevelMesh {
  return {
    points: profile.flatMap(([x, y]) => [x, y, -halfWidth, x, y, halfWidth]),
    triangles: profile.slice(1).flatMap((_, at) => [0, 1, 3, 0, 3, 2].map((corner) => 2 * at + corner)),
  }
}

const ramps = Array.from({ length: 21 }, (_, at) => [4 * (at - 10), (at % 2) * 3] as const)
const deck = [-12, 12].map((x) => [x, 8] as const)
const mesh: LevelMesh = {
  ...strip(ramps, 60),
  platforms: [{ ...strip(deck, 12), path: [0, 0, 0, 0, 3, 9, 1, 0, 6, 0, 0, 0] }],
}

export function programWith(options: object, hasBug: boolean) {
  const game = defineGame({
    ...options,
    id: 'hills',
    tickRate: 30,
    snapshotRate: 15,
    level: level<LevelMesh>(),
    input: { move: stick(), act: press(), jump: press(), fail: press() },
    attributes: { player: { name: '' } },
    entities: {
      hero: {
        max: 4,
        fields: {
          ...{ x: place, y: place, z: place, vx: speed, vy: speed, vz: speed },
          ...{ grounded: bool(), tick: int(0, 2 ** 31 - 1), ranges: sum, seen: sum },
        },
        hitbox: sphere(2),
        motion(hero, { move }, dt, arena) {
          hero.vx = move.x * (hero.y > 7 ? 1 : 7)
          hero.vz = move.y
          walk(hero, dt, solidMesh(arena), { radius: 0.4, height: 1.8 })
        },
        step(hero, { act, jump, fail }, ctx) {
          if (hasBug && fail && !ctx.predicting) throw new Error(`seat ${hero.owner} failed in tick ${ctx.tick}`)
          if (jump && hero.grounded) hero.vy = 4
          hero.tick = ctx.tick
          ctx.move(hero)
          if (!act) return
          const seen = ctx.seenBy(hero)
          const hit = seen.raycast3(hero, cos(ctx.tick), hero.y > 7 ? -2 : 2, sin(ctx.tick) / 4)
          hero.ranges = add(hero.ranges, hit?.distance ?? 0)
          for (const other of seen.world.hero) hero.seen = add(hero.seen, other.x)
        },
      },
    },
  })
  const rules = defineRules(game, {
    onCreate: (room) => room.setLevel(mesh),
    onJoin(room, player) {
      player.setAttributes({ name: `player ${player.seat}` })
      room.spawn('hero', { owner: player.seat, x: player.seat, y: player.seat === 3 ? 10 : 4 })
    },
  })
  return { game, rules }
}
