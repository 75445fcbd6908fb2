/** The traits about a hero's state: field types, random numbers and saves. None of them moves anything. */
import {
  angle,
  bool,
  defineCharacter,
  entityRef,
  enumeration,
  fixed,
  flags,
  float32,
  int,
  list,
  ownerOnly,
  press,
  serverOnly,
  textField,
} from 'tickmesh'
import { FIRST_GEMS, trades } from './trades.ts'
import { merge, oneOf, type Setting, type Trait } from './trait.ts'

/** With the trait `omitted-score`, a richer character gives the board no gold. */
export const MAX_LISTED_GOLD = 30

export function fields({ random }: Setting): Trait {
  const [max, trailLength] = [random.int(3, 3000), random.int(1, 9)]
  return {
    game: { input: { wave: press() }, events: { waved: { whole: int(0, max) } } },
    hero: {
      fields: {
        whole: int(0, max),
        coarse: fixed(-8, 8, oneOf(random, [1 / 2, 1 / 64, 0.1])),
        turn: angle(random.int(4, 24)),
        real: ownerOnly(float32()),
        isOn: bool(),
        mood: enumeration('calm', 'glad', 'sad'),
        state: flags('wet', 'warm'),
        label: textField(12),
        trail: list(int(0, max), trailLength),
      },
      step(hero, { move, wave }, ctx) {
        hero.whole = (hero.whole + 7 * wave + 1) % max
        hero.coarse = hero.coarse * 0.9 + move.x * 0.75
        hero.turn += move.y / 3
        hero.real = hero.real * 0.99 + move.x / 7
        hero.state.wet = move.x > 0
        if (!wave) return
        hero.isOn = !hero.isOn
        hero.mood = move.y > 0 ? 'glad' : 'sad'
        hero.label = `é🙂${hero.whole}`
        if (hero.trail.length === trailLength) hero.trail.shift()
        hero.trail.push(hero.whole)
        ctx.emit('waved', { whole: hero.whole })
      },
    },
  }
}

export function dice({ has }: Setting): Trait {
  const roll = int(0, 2 ** 30)
  const rolled = (chance: number) => Math.floor(chance * 2 ** 30)
  return {
    game: { input: { roll: press() } },
    hero: {
      fields: { tickRoll: roll, earlyRoll: roll, pressRoll: roll, secretRoll: serverOnly(roll) },
      step(hero, input, ctx) {
        if (has('roll-each-tick')) hero.tickRoll = rolled(ctx.random())
        const early = has('roll-before-press') ? rolled(ctx.random()) : 0
        hero.earlyRoll = input.roll ? early : 0
        hero.pressRoll = input.roll ? rolled(ctx.random()) : 0
        // The last release also drew in a guessed tick, which let a client roll again. A press's tick is never guessed.
        if (!ctx.predicting && input.roll) hero.secretRoll = rolled(ctx.secretRandom())
      },
    },
    rules: { onJoin: (room) => room.setAttributes({ luck: room.random() }) },
  }
}

export function saves(setting: Setting): Trait {
  const { random, has, at } = setting
  const character = defineCharacter({
    initial: { gold: 0, choices: 0, gems: FIRST_GEMS },
    boards: ({ gold, choices }) => ({
      name: `chose ${choices}`,
      scores: { choices, ...(!(has('omitted-score') && gold > MAX_LISTED_GOLD) && { gold }) },
    }),
  })
  const payTicks = random.int(4, 8)
  const trait: Trait = {
    game: {
      commands: { fell: { id: entityRef() } },
      messages: { toServer: { choose: { yes: bool() } }, toClient: { told: { gold: int(0, 100_000) } } },
    },
    hero: {
      fields: { gold: int(0, 100_000) },
      step(hero, _input, ctx) {
        if (ctx.tick % payTicks === 0) hero.gold++
        if (has('respawns') && ctx.tick % 150 === 20 * hero.owner + 80) ctx.command('fell', { id: hero.id })
      },
    },
    rules: {
      character,
      savedFields: { hero: ['gold'] },
      lasting: has('lasting'),
      commands: {
        fell(room, { id }) {
          const hero = room.world.hero.get(id)
          if (hero === undefined) return
          const { owner } = hero
          hero.gold >>= 1
          room.despawn(hero)
          room.spawn('hero', { owner, ...at(0, 2 * owner, 6) })
        },
      },
      messages: {
        choose(room, player, { yes }) {
          character.change(player, (data) => void data.choices++)
          room.send(player, 'told', { gold: character.of(player).gold })
          if (!yes) void room.save()
        },
      },
    },
  }
  return has('trades') ? merge(trait, trades(setting, character)) : trait
}
