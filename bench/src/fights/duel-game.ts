/** The game of docs/recipes/blocks.md. A test keeps the two the same. */
import {
  angle,
  bool,
  button,
  circle,
  defineGame,
  defineRules,
  entityRef,
  enumeration,
  fixed,
  hypot,
  int,
  press,
  stick,
} from 'tickmesh'

// Times are in ticks.
const WIND_UP = 24
export const PARRY = 8
const REST = 30
const GRACE = 3
const DODGE = 20
const REACH = 200
const place = fixed(0, 1000, 1 / 256)
const tick = int(0, 2 ** 31 - 1)

export const game = defineGame({
  id: 'duel',
  edition: 5,
  maxPlayers: 2,
  input: {
    move: stick(),
    block: button(),
    parry: press(),
    strike: press(),
    dodge: press(),
    shoot: press({ aim: angle(12) }),
  },
  events: { struck: { x: place, y: place, outcome: enumeration('hit', 'blocked', 'parried') } },
  commands: { hurt: { target: entityRef() } },
  entities: {
    fighter: {
      fields: {
        x: place,
        y: place,
        wounds: int(0, 9),
        blocks: bool(),
        dodge: int(0, DODGE + REST),
        // When the own blow lands.
        landsAt: tick,
        // When the last blow against this fighter landed, and what its screen showed when it last parried.
        struckAt: tick,
        parriedAt: tick,
      },
      hitbox: circle(30),
      motion(me, { move }, dt) {
        me.x += move.x * 250 * dt
        me.y += move.y * 250 * dt
      },
      step(me, input, ctx) {
        ctx.move(me)
        const seen = ctx.seenBy(me)
        me.blocks = input.block
        if (input.strike && ctx.tick > me.landsAt + REST) me.landsAt = ctx.tick + WIND_UP
        if (input.parry && seen.tick > me.parriedAt + REST) me.parriedAt = Math.floor(seen.tick)
        if (me.dodge > 0) me.dodge -= 1
        else if (input.dodge) me.dodge = DODGE + REST

        // The blows of the other fighter are judged here, by this fighter's screen.
        const foe = seen.world.fighter.ownedBy(3 - me.owner)
        if (foe && foe.landsAt > me.struckAt && seen.tick >= foe.landsAt + GRACE) {
          me.struckAt = foe.landsAt
          if (hypot(foe.x - me.x, foe.y - me.y) < REACH) {
            const early = foe.landsAt - me.parriedAt
            const outcome = early > 0 && early <= PARRY ? 'parried' : me.blocks ? 'blocked' : 'hit'
            ctx.emit('struck', { x: me.x, y: me.y, outcome })
            if (outcome !== 'blocked') ctx.command('hurt', { target: outcome === 'hit' ? me.id : foe.id })
          }
        }

        if (!input.shoot) return
        const hit = seen.raycast(me, input.shoot.aim, { immune: (other) => other.dodge > REST })
        if (hit) ctx.command('hurt', { target: hit.id })
      },
    },
  },
})

export const rules = defineRules(game, {
  onJoin(room, { seat }) {
    room.spawn('fighter', { owner: seat, x: 275 + 150 * seat, y: 500, struckAt: room.tick })
  },
  commands: {
    hurt(room, { target }) {
      const fighter = room.world.fighter.get(target)
      if (fighter) fighter.wounds = (fighter.wounds + 1) % 10
    },
  },
})
