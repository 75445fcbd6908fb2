/**
 * 3D bodies with an event: a pile, a rope, and balls that mostly touch nothing. Stored files belong to this game, so it must
 * not change.
 */
import { defineGame, defineRules, entityRef, press, stick } from 'tickmesh'
import { physics3d } from 'tickmesh/physics3d'

const floor = { kind: 'box', width: 200, height: 1, depth: 200, at: { x: 0, y: -0.5, z: 0 } } as const

export function programWith(options: object, hasBug: boolean) {
  const physics = physics3d({ scenery: [{ shape: floor }] })
  const round = { kind: 'sphere', radius: 0.4 } as const
  const box = { kind: 'box', width: 1, height: 1, depth: 1 } as const
  const game = defineGame({
    ...options,
    id: 'crates3d',
    tickRate: 30,
    snapshotRate: 15,
    input: { move: stick(), act: press(), jump: press(), fail: press() },
    events: { bumped: { hero: entityRef() } },
    attributes: { player: { name: '' } },
    entities: {
      hero: {
        max: 4,
        fields: physics.fields,
        body: physics.body({ shape: round, mass: 3, friction: 0.5, drag: 0.5 }),
        onContact: (hero, _contact, ctx) => ctx.emit('bumped', { hero: hero.id }),
        step(hero, { move, jump, fail }, ctx) {
          if (hasBug && fail && !ctx.predicting) throw new Error(`seat ${hero.owner} failed in tick ${ctx.tick}`)
          physics.force(hero, 30 * move.x - 8 * hero.x, 0, 30 * move.y - 8 * hero.z)
          if (jump && hero.y < 0.5) physics.impulse(hero, 0, 12, 0)
        },
      },
      crate: { max: 8, fields: physics.fields, body: physics.body({ shape: box }) },
      ball: { max: 2, fields: physics.fields, body: physics.body({ shape: round, bounce: 0.9 }) },
      link: {
        max: 1,
        fields: { ...physics.fields, previous: entityRef() },
        body: physics.body({ shape: round, mass: 0.3, joints: [{ kind: 'rope', length: 1.5, to: 'previous' }] }),
      },
    },
  })
  const rules = defineRules(game, {
    onCreate(room) {
      for (let n = 0; n < 6; n++) room.spawn('crate', { x: (n % 2) * 2 - 1 + n / 20, y: 0.5 + (n >> 1), z: 0 })
      for (let n = 0; n < 2; n++) room.spawn('ball', { x: 10 * n - 5, y: 6, z: 0, vx: 1 - 2 * n })
    },
    onJoin(room, player) {
      player.setAttributes({ name: `player ${player.seat}` })
      const hero = room.spawn('hero', { owner: player.seat, x: 3 * player.seat - 6, y: 1, z: 4 })
      if (player.seat === 1) room.spawn('link', { x: hero.x - 1, y: 1, z: 4, previous: hero.id })
    },
  })
  return { game, rules }
}
