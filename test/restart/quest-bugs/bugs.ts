/** Ten mistakes that an author could make in the starter `quest`, as edits of its files, and the play that runs into each. */
import { MEADOW, WOODS } from '../../../examples/starters/quest/test/two-heroes.ts'

/** Sends the heroes from one slime to the next, as a player who hunts does. */
async function hunt({ run, put, world, isOver }, ...hunters) {
  while (!isOver()) {
    const prey = [...(world()?.monster ?? [])].find(({ kind }) => kind === 'slime')
    for (const hunter of prey ? hunters : []) put(hunter, prey)
    await run(5_000)
  }
}

/** Each edit is a file, a text in it, and what replaces that text. */
export const BUGS = [
  {
    name: 'a timer wounds a monster that has died',
    edits: [
      [
        'fights.ts',
        'if (monster.health > 0) return',
        "if (monster.health > 0) return void room.schedule('bleed', 2_000, { id })",
      ],
      [
        'server.ts',
        'timers: { hatch }',
        `timers: { hatch, bleed(room, { id }) {
          const monster = room.world.monster.get(id)
          monster.health = Math.max(1, monster.health - 1)
        } }`,
      ],
    ],
    play: (scene) => hunt(scene, scene.ann),
  },
  {
    name: 'a repeating timer pays a player who has left',
    edits: [
      ['server.ts', 'sendHome(room, hero)', "sendHome(room, hero)\nroom.scheduleEvery('wage', 5_000, { id: hero.id })"],
      ['server.ts', 'timers: { hatch }', 'timers: { hatch, wage: (room, { id }) => room.world.hero.get(id).gold++ }'],
    ],
    play: ({ ann }) => void ann.client.leave(),
  },
  {
    name: 'a command strikes a monster that another hero has just killed',
    edits: [['fights.ts', 'if (!hero || !monster) return', '']],
    play: (scene) => hunt(scene, scene.ann, scene.cid),
  },
  {
    name: 'a press drinks from an empty slot',
    edits: [
      [
        'game.ts',
        "if (drink && hero.health < full && take(hero.bag, 'potion'))",
        "if (drink && hero.bag.toArray().find(({ item }) => item === 'potion').count > 0 && take(hero.bag, 'potion'))",
      ],
    ],
    async play({ ann, run, isOver }) {
      for (; !isOver(); await run(1_000)) if (ann.client.open) ann.client.press('drink')
    },
  },
  {
    name: 'a held stick points in a direction that a table lacks',
    edits: [
      [
        'game.ts',
        'if (go) {',
        `const FACINGS = { '0,0': { pace: 1 }, '1,0': { pace: 1 }, '-1,0': { pace: 1 }, '0,1': { pace: 1 }, '0,-1': { pace: 1 } }
        const { pace } = FACINGS[step.x + ',' + step.y]
        if (go) {`,
      ],
      ['game.ts', 'HERO_SPEED * ctx.dt', 'HERO_SPEED * pace * ctx.dt'],
    ],
    async play({ ann, run, isOver }) {
      for (let isHeld = true; !isOver(); isHeld = !isHeld) {
        ann.move = isHeld ? { x: 0.7, y: 0.7 } : { x: 0, y: 0 }
        await run(5_000)
      }
    },
  },
  {
    name: "a monster's step chases a player who has left",
    edits: [
      [
        'game.ts',
        'home: serverOnly(record(place)),',
        'home: serverOnly(record(place)), prey: serverOnly(entityRef()),',
      ],
      [
        'game.ts',
        'if (prey && distance(monster, prey) > REACH)',
        `if (!prey && monster.prey !== NO_ENTITY && !isInVillage(ctx.world.hero.get(monster.prey)))
          prey = ctx.world.hero.get(monster.prey)
        monster.prey = prey?.id ?? NO_ENTITY
        if (prey && distance(monster, prey) > REACH)`,
      ],
    ],
    async play({ ann, put, run }) {
      put(ann, WOODS)
      await run(1_500)
      void ann.client.leave()
    },
  },
  {
    name: "a monster's step has an unlucky roll",
    edits: [
      [
        'game.ts',
        '} else if (ctx.random() < 0.12) {',
        `} else if (monster.kind === 'wolf' && ctx.random() < 0.001) {
          const LEAPS = [{ pace: 1 }, { pace: 1.1 }, { pace: 1.2 }]
          head(monster.home, speed * LEAPS[Math.round(ctx.random() * LEAPS.length)].pace)
        } else if (ctx.random() < 0.12) {`,
      ],
    ],
  },
  {
    name: '`onTick` has an unlucky roll',
    edits: [
      [
        'server.ts',
        'onTick(room) {',
        `onTick(room) {
          const GIFTS = [{ item: 'jelly' }, { item: 'fang' }, { item: 'potion' }]
          if (room.tick % 60 === 0)
            room.spawn('loot', { ...${JSON.stringify(MEADOW)}, life: 60, item: GIFTS[Math.round(room.random() * GIFTS.length)].item })`,
      ],
    ],
  },
  {
    name: '`onTick` measures the distance to a seller who has left',
    edits: [
      [
        'server.ts',
        'pickUp(room, hero)',
        `pickUp(room, hero)
        if (hero.offeredBy && Math.abs(room.world.hero.get(hero.offeredBy).x - hero.x) > 6 * TILE) hero.offeredBy = 0`,
      ],
    ],
    async play({ ann, cid, heroOf, run }) {
      void ann.client.request('offer', { to: heroOf(cid).id, item: 'potion', price: 1 })
      await run(1_000)
      void ann.client.leave()
    },
  },
  {
    name: '`onLeave` tells a party that the player does not have',
    edits: [
      [
        'server.ts',
        'onTick(room) {',
        `onLeave(room, player) {
          const mate = [...room.players.values()].find((other) => other !== player && other.team > 0 && other.team === player.team)
          room.broadcast('news', { line: heroOf(room, mate).name + ' leads the party now.' })
        },
        onTick(room) {`,
      ],
    ],
    async play({ ann, cid, run }) {
      void ann.client.leave()
      await run(5_000)
      void cid.client.leave()
    },
  },
]
