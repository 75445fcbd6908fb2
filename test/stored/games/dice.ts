/** Events, and random numbers in ticks with late presses. Stored files belong to this game, so it must not change. */
import { defineGame, defineRules, entityRef, fixed, int, press, stick } from 'tickmesh'

const place = fixed(-64, 64, 1 / 256)
const roll = int(0, 1_000_000)

export function programWith(options: object, hasBug: boolean) {
  const game = defineGame({
    ...options,
    id: 'dice',
    tickRate: 30,
    snapshotRate: 15,
    input: { move: stick(), act: press(), jump: press(), fail: press() },
    events: { rolled: { by: entityRef(), roll }, rang: { tick: int(0, 100_000) } },
    attributes: { room: { rounds: 0 }, player: { name: '' } },
    entities: {
      hero: {
        max: 4,
        fields: { x: place, y: place, early: roll, sum: roll },
        step(hero, { move, act, jump, fail }, ctx) {
          if (hasBug && fail && !ctx.predicting) throw new Error(`seat ${hero.owner} failed in tick ${ctx.tick}`)
          hero.x += move.x / 8
          hero.y += move.y / 8
          // Every fourth tick draws a number before any press matters.
          if (ctx.tick % 4 === 0) hero.early = Math.floor(ctx.random() * 1_000_000)
          if (!act && !jump) return
          const rolled = Math.floor(ctx.random() * 1_000_000)
          hero.sum = (hero.sum + rolled) % 1_000_000
          ctx.emit('rolled', { by: hero.id, roll: rolled })
        },
      },
      bell: {
        max: 1,
        fields: { luck: roll },
        step(bell, _input, ctx) {
          bell.luck = Math.floor(ctx.random() * 1_000_000)
          if (ctx.tick % 25 === 0) ctx.emit('rang', { tick: ctx.tick })
        },
      },
    },
  })
  const rules = defineRules(game, {
    onCreate(room) {
      room.spawn('bell', {})
      room.scheduleEvery('round', 500)
    },
    onJoin(room, player) {
      player.setAttributes({ name: `player ${player.seat}` })
      room.spawn('hero', { owner: player.seat, x: player.seat })
    },
    timers: { round: (room) => room.setAttributes({ rounds: room.attributes.rounds + 1 }) },
  })
  return { game, rules }
}
