/** What exists in the game, and what heroes and monsters do in one tick. Server and pages share this file. */
import {
  bool,
  circle,
  defineGame,
  entityRef,
  enumeration,
  fixed,
  int,
  level,
  linear,
  list,
  NO_ENTITY,
  ownerOnly,
  press,
  record,
  request,
  serverOnly,
  stick,
  teamOnly,
  text,
  textField,
  timer,
} from 'tickmesh'
import type { TiledMap } from 'tickmesh/tiled'
import { bag, item, take } from './items.ts'
import { canStep, findPath, LONGEST_PATH, walk } from './paths.ts'
import { fullHealth, MONSTERS, TOP_LEVEL, xpToLeave } from './strength.ts'
import { distance, type Point, TILE, terrainOf, tileUnder } from './terrain.ts'

/** One second, in ticks. */
export const SECOND = 30
export const MOST_GOLD = 1_000_000
export const LOOT_SECONDS = 60
export const TRADE_REACH = 6 * TILE
const HERO_SPEED = 5 * TILE
const REACH = TILE
/** A monster does not follow a hero further from its home. */
const LEASH = 7 * TILE

/** The fields allow maps of up to 256 x 256 tiles. */
const tile = { x: int(0, 255), y: int(0, 255) }
const place = { x: fixed(0, 256 * TILE, 1 / 64), y: fixed(0, 256 * TILE, 1 / 64) }
const speed = fixed(-64, 64, 1 / 4)
const gold = int(0, MOST_GOLD)
const terms = { item, price: gold }
export const NAME_LENGTH = 24

export const game = defineGame({
  id: 'quest',
  tickRate: SECOND,
  maxPlayers: 24,
  level: level<TiledMap>(),
  input: { go: press({ ...tile, target: entityRef() }), move: stick(), drink: press() },
  attributes: { player: { isBot: false } },
  commands: { strike: { hero: entityRef(), monster: entityRef() }, bite: { hero: entityRef(), monster: entityRef() } },
  events: {
    swung: { ...place, hero: entityRef(), monster: entityRef() },
    hurt: { ...place, victim: entityRef(), damage: int(0, 999) },
    found: { ...place, hero: entityRef(), item },
    cheered: { ...place, hero: entityRef(), about: enumeration('potion', 'level') },
  },
  messages: {
    toServer: {
      buy: request({ item }, { paid: gold }),
      sellLoot: request({}, { earned: gold }),
      offer: request({ to: entityRef(), ...terms }),
      acceptOffer: request({ from: entityRef(), ...terms }),
      declineOffer: {},
      dropParcel: request({ item }),
      takeStairs: request({}),
      richest: request({}, { top: list(record({ name: text(NAME_LENGTH), gold }), 10) }),
      invite: request({ guest: entityRef() }),
      answer: request({ accepts: bool() }),
      leaveParty: {},
      say: { line: text(80) },
      rename: { name: text(24) },
    },
    toClient: {
      said: { hero: entityRef(), name: text(NAME_LENGTH), line: text(80) },
      news: { line: text(NAME_LENGTH + 80) },
    },
  },

  entities: {
    hero: {
      max: 24,
      fields: {
        ...place,
        name: textField(NAME_LENGTH),
        level: int(1, TOP_LEVEL),
        hasCrown: bool(),
        health: teamOnly(int(0, fullHealth(TOP_LEVEL))),
        xp: ownerOnly(int(0, xpToLeave(TOP_LEVEL))),
        gold: ownerOnly(gold),
        bag: ownerOnly(bag),
        path: ownerOnly(list(record(tile), LONGEST_PATH)),
        target: ownerOnly(entityRef()),
        invitedBy: ownerOnly(entityRef()),
        offeredBy: ownerOnly(entityRef()),
        offer: ownerOnly(record(terms)),
        cooldown: ownerOnly(timer(1)),
      },
      step(hero, { go, move, drink }, ctx) {
        const terrain = terrainOf(ctx.level)
        const here = tileUnder(hero)
        const step = { x: Math.round(move.x), y: Math.round(move.y) }
        if (go) {
          hero.path.assign(findPath(ctx.level, here, go))
          hero.target = go.target
        } else if ((step.x !== 0 || step.y !== 0) && canStep(terrain, here, step)) {
          hero.path.assign([{ x: here.x + step.x, y: here.y + step.y }])
        }
        walk(hero, HERO_SPEED * ctx.dt)

        const full = fullHealth(hero.level)
        if (ctx.tick % SECOND === 0) hero.health = Math.min(full, hero.health + (terrain.isInVillage(hero) ? 10 : 1))
        if (drink && hero.health < full && take(hero.bag, 'potion')) {
          hero.health = Math.min(full, hero.health + full / 2)
          ctx.emit('cheered', { x: hero.x, y: hero.y, hero: hero.id, about: 'potion' })
        }

        // A hero strikes by itself, at monsters that are in reach on its player's screen. Its target comes first.
        // Lag compensation is not free, so skip the query if nothing depends on it.
        if (hero.cooldown > 0 && hero.target === NO_ENTITY) return
        let monster = NO_ENTITY
        ctx.seenBy(hero).within(hero.x, hero.y, REACH, (id) => {
          if (monster === NO_ENTITY || id === hero.target) monster = id
        })
        if (monster === NO_ENTITY) return
        if (monster === hero.target) {
          hero.path.clear()
          hero.target = NO_ENTITY
        }
        if (hero.cooldown > 0) return
        hero.cooldown = 0.5
        ctx.emit('swung', { x: hero.x, y: hero.y, hero: hero.id, monster })
        ctx.command('strike', { hero: hero.id, monster })
      },
    },

    // Monsters have no owner, so only the server runs their step.
    monster: {
      max: 512,
      fields: {
        ...place,
        vx: speed,
        vy: speed,
        kind: enumeration('slime', 'wolf', 'skeleton', 'golem'),
        health: int(0, 9999),
        home: serverOnly(record(place)),
        cooldown: serverOnly(timer(1)),
      },
      hitbox: circle(6),
      motion: linear(['x', 'vx'], ['y', 'vy']),
      step(monster, _input, ctx) {
        const { isFree, isInVillage } = terrainOf(ctx.level)

        // A monster thinks five times a second. In between, its straight line costs no bytes.
        if ((ctx.tick + monster.id) % 6 === 0) {
          const { sight, speed } = MONSTERS[monster.kind]
          const head = (goal: Point, pace: number) => {
            const length = Math.max(1, distance(monster, goal))
            monster.vx = ((goal.x - monster.x) / length) * pace
            monster.vy = ((goal.y - monster.y) / length) * pace
          }
          let prey: (Point & { id: number }) | undefined
          ctx.world.hero.within(monster.x, monster.y, sight, (hero) => {
            if (isInVillage(hero) || distance(hero, monster.home) > LEASH) return
            if (!prey || distance(monster, hero) < distance(monster, prey)) prey = hero
          })
          if (prey && distance(monster, prey) > REACH) head(prey, speed)
          else if (prey) {
            head(prey, 0)
            if (monster.cooldown === 0) ctx.command('bite', { hero: prey.id, monster: monster.id })
            monster.cooldown ||= 1
          } else if (ctx.random() < 0.12) {
            const { x, y } = monster.home
            const spot = { x: x + (ctx.random() - 0.5) * 4 * TILE, y: y + (ctx.random() - 0.5) * 4 * TILE }
            head(spot, ctx.random() < 0.5 ? 0 : speed / 2)
          }
        }

        if (monster.vx === 0 && monster.vy === 0) return

        // It slides along walls, and stays out of the village.
        const mayEnter = (x: number, y: number) =>
          isFree(Math.floor(x / TILE), Math.floor(y / TILE)) && !isInVillage({ x, y })
        if (!mayEnter(monster.x + monster.vx * ctx.dt, monster.y)) monster.vx = 0
        if (!mayEnter(monster.x + monster.vx * ctx.dt, monster.y + monster.vy * ctx.dt)) monster.vy = 0
        ctx.move(monster)
      },
    },

    // What a hero has dropped. Unlike loot, it stays.
    parcel: { max: 128, fields: { ...place, item } },

    loot: {
      max: 256,
      fields: { ...place, item, life: serverOnly(timer(LOOT_SECONDS)) },
      step(loot, _input, ctx) {
        if (loot.life === 0) ctx.despawn(loot)
      },
    },
  },
})
