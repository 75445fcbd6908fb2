/** A platform fighter for two: run, jump, and a punch with a wind-up, knockback and stun. */
import { axis, button, clamp, defineBots, defineGame, defineRules, fixed, int, publicInput } from 'tickmesh'

const place = fixed(0, 600, 1 / 256)
const speed = fixed(-1000, 1000, 1 / 256)
const PUNCH_TICKS = 24
const WIND_UP_TICKS = 6

export const game = defineGame({
  id: 'fighter',
  maxPlayers: 2,
  predict: 'all',
  input: { run: axis(), jump: button(), punch: publicInput(button()) },
  entities: {
    fighter: {
      max: 2,
      fields: { x: place, y: place, vx: speed, vy: speed, stun: int(0, 20), swing: int(0, PUNCH_TICKS) },
      motion(me, { run, jump }, dt) {
        if (me.stun > 0) me.stun--
        else me.vx += clamp((me.swing > 0 ? 0 : run * 300) - me.vx, -40, 40)
        if (me.y > 0) me.vy -= 1800 * dt
        else me.vy = jump && me.stun === 0 && me.swing === 0 ? 550 : 0
        me.x += me.vx * dt
        me.y += me.vy * dt
      },
      step(me, { punch }, ctx) {
        ctx.move(me)
        if (me.swing > 0) me.swing--
        else if (punch && me.stun === 0) me.swing = PUNCH_TICKS
        if (me.swing !== PUNCH_TICKS - WIND_UP_TICKS) return
        ctx.world.fighter.within(me.x, me.y, 120, (foe) => {
          if (foe.id !== me.id) Object.assign(foe, { vx: foe.x < me.x ? -200 : 200, stun: 15, swing: 0 })
        })
      },
    },
  },
})

export const rules = defineRules(game, {
  onJoin: (room, { seat }) => void room.spawn('fighter', { owner: seat, x: 200 * seat }),
})

export const bots = defineBots(game, {
  fill: 2,
  play(bot) {
    const me = bot.view.fighter.ownedBy(bot.seat)
    const foe = bot.view.fighter.ownedBy(3 - bot.seat)
    if (me === undefined || foe === undefined) return {}
    const isNear = Math.abs(foe.x - me.x) < 90
    return {
      run: isNear ? 0 : Math.sign(foe.x - me.x),
      jump: bot.random() < 0.005,
      punch: isNear && bot.random() < 0.01,
    }
  },
})
