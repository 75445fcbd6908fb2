/**
 * 2D bodies: a pile, a chain, and balls that mostly touch nothing. Stored files belong to this game, so it must not change.
 */
import { circle, defineGame, defineRules, entityRef, int, press, stick } from 'tickmesh'
import { physics2d } from 'tickmesh/physics2d'

const sum = int(0, 1_000_000)
const points = [-9, 9, 9, -9, -9].map((x, at) => ({ x, y: at === 2 || at === 3 ? 9 : -9 }))

export function programWith(options: object, hasBug: boolean) {
  const physics = physics2d({ gravity: { x: 0, y: -10 }, scenery: [{ shape: { kind: 'line', points } }] })
  const round = { kind: 'circle', radius: 0.4 } as const
  const game = defineGame({
    ...options,
    id: 'crates2d',
    tickRate: 30,
    snapshotRate: 15,
    predict: 'near',
    input: { move: stick(), act: press(), jump: press(), fail: press() },
    attributes: { player: { name: '' } },
    entities: {
      hero: {
        max: 4,
        fields: { ...physics.fields, bumps: sum, seen: sum },
        body: physics.body({ shape: round, mass: 3, friction: 0.5, drag: 0.5 }),
        hitbox: circle(0.4),
        onContact: (hero) => void hero.bumps++,
        step(hero, { move, act, jump, fail }, ctx) {
          if (hasBug && fail && !ctx.predicting) throw new Error(`seat ${hero.owner} failed in tick ${ctx.tick}`)
          physics.force(hero, 60 * move.x, 10 * move.y)
          if (jump && hero.y < -7) physics.impulse(hero, 0, 15)
          if (!act || ctx.tick % 3 !== 0) return
          for (const link of ctx.seenBy(hero).world.link)
            hero.seen = (hero.seen + Math.floor(Math.abs(link.x) * 256)) % 1_000_000
        },
      },
      crate: { max: 8, fields: physics.fields, body: physics.body({ shape: { kind: 'box', width: 1, height: 1 } }) },
      ball: { max: 2, fields: physics.fields, body: physics.body({ shape: round, bounce: 0.9 }) },
      link: {
        max: 2,
        fields: { ...physics.fields, previous: entityRef() },
        hitbox: circle(0.4),
        body: physics.body({
          shape: round,
          mass: 0.3,
          joints: [{ kind: 'hinge', at: { x: 0.5, y: 0 }, atOther: { x: -0.5, y: 0 }, to: 'previous' }],
        }),
      },
    },
  })
  const rules = defineRules(game, {
    onCreate(room) {
      for (let n = 0; n < 6; n++) room.spawn('crate', { x: (n % 2) * 7 - 3 + n / 20, y: -8.5 + (n >> 1) })
      for (let n = 0; n < 2; n++) room.spawn('ball', { x: 10 * n - 5, y: 5, vx: 3 - 5 * n })
    },
    onJoin(room, player) {
      player.setAttributes({ name: `player ${player.seat}` })
      const hero = room.spawn('hero', { owner: player.seat, x: 3 * player.seat - 4, y: -3 })
      if (player.seat !== 1) return
      const first = room.spawn('link', { x: hero.x - 1, y: hero.y, previous: hero.id })
      room.spawn('link', { x: hero.x - 2, y: hero.y, previous: first.id })
    },
  })
  return { game, rules }
}
