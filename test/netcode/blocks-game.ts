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
  timer,
} from 'tickmesh'

// Times are in seconds.
const WIND_UP = 0.4
export const PARRY = 8 / 60
export const REST = 0.5
const GRACE = 0.05
const DODGE = 1 / 3
const REACH = 200
const place = fixed(0, 1000, 1 / 256)
const count = int(0, 2 ** 31 - 1)

export const game = defineGame({
  id: 'duel',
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
        // Each move ends with REST seconds of recovery.
        swing: timer(WIND_UP + REST),
        dodge: timer(DODGE + REST),
        parry: timer(REST),
        // Blows are numbered: this fighter's latest, and the foe's latest that it has faced, and parried.
        blow: count,
        faced: count,
        parried: count,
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
        if (input.strike && me.swing === 0) Object.assign(me, { swing: WIND_UP + REST, blow: me.blow + 1 })
        if (input.dodge && me.dodge === 0) me.dodge = DODGE + REST

        // The blows of the other fighter are judged here, by this fighter's screen.
        const foe = seen.world.fighter.ownedBy(3 - me.owner)
        if (input.parry && me.parry === 0) {
          me.parry = REST
          if (foe && foe.swing > REST && foe.swing <= REST + PARRY) me.parried = foe.blow
        }
        if (foe && foe.blow > me.faced && foe.swing <= REST - GRACE) {
          me.faced = foe.blow
          if (hypot(foe.x - me.x, foe.y - me.y) < REACH) {
            const outcome = me.parried === foe.blow ? 'parried' : me.blocks ? 'blocked' : 'hit'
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
    // A newcomer continues the numbers of the fighter who stayed.
    const { blow = 0, faced = 0 } = room.world.fighter.ownedBy(3 - seat) ?? {}
    room.spawn('fighter', { owner: seat, x: 275 + 150 * seat, y: 500, blow: faced, faced: blow })
  },
  commands: {
    hurt(room, { target }) {
      const fighter = room.world.fighter.get(target)
      if (fighter) fighter.wounds = (fighter.wounds + 1) % 10
    },
  },
})
