/** The rules of fighting: lairs, damage, experience and loot. */
import { propertyOf } from 'tickmesh/tiled'
import { LOOT_SECONDS } from './game.ts'
import { type Hero, type Room, sendHome } from './heroes.ts'
import { has, type Item, put } from './items.ts'
import { partyOf } from './parties.ts'
import { attackOf, fullHealth, isKind, type Kind, MONSTERS, TOP_LEVEL, xpToLeave } from './strength.ts'
import { distance, middleOf, type Point, TILE, terrainOf, tileUnder } from './terrain.ts'

interface Blow {
  readonly hero: number
  readonly monster: number
}

/** A lair is a rectangle in the map. Its name says which monsters live there, and its property `count` how many. */
export function fillLairs(room: Room): void {
  const { lairs, isFree, isInVillage } = terrainOf(room.level)
  for (const lair of lairs) {
    const { name: kind, x, y, width, height } = lair
    if (!isKind(kind)) throw new Error(`The map has a lair "${kind}". Use one of: ${Object.keys(MONSTERS).join(', ')}.`)
    let missing = propertyOf(lair, 'count', 1)
    for (let tries = 20 * missing; tries > 0 && missing > 0; tries--) {
      const tile = tileUnder({ x: x + room.random() * width, y: y + room.random() * height })
      if (!isFree(tile.x, tile.y) || isInVillage(middleOf(tile))) continue
      hatch(room, { kind, home: middleOf(tile) })
      missing -= 1
    }
  }
}

/** Also a timer, whose data has no type. */
export function hatch(room: Room, data: unknown): void {
  const { kind, home } = data as { kind: Kind; home: Point }
  room.spawn('monster', { ...home, kind, home, health: MONSTERS[kind].health })
}

export function strike(room: Room, blow: Blow): void {
  const hero = room.world.hero.get(blow.hero)
  const monster = room.world.monster.get(blow.monster)
  if (!hero || !monster) return
  const { id, x, y, kind, home } = monster
  const damage = attackOf(hero) + room.randomInt(0, 2)
  monster.health = Math.max(0, monster.health - damage)
  room.emit('hurt', { x, y, victim: id, damage })
  if (monster.health > 0) return

  room.despawn(monster)
  room.schedule('hatch', kind === 'golem' ? 90_000 : 25_000, { kind, home })
  const winners = partyOf(room, hero).filter((member) => distance(member, hero) < 12 * TILE)
  for (const winner of winners) {
    learn(room, winner, MONSTERS[kind].xp)
    drop(room, MONSTERS[kind].loot, x, y)
  }
  if (room.random() < 0.1) drop(room, 'potion', x, y)
}

export function bite(room: Room, blow: Blow): void {
  const hero = room.world.hero.get(blow.hero)
  const monster = room.world.monster.get(blow.monster)
  if (!hero || !monster) return
  const damage = MONSTERS[monster.kind].bite / (has(hero.bag, 'shield') ? 2 : 1)
  hero.health = Math.max(0, hero.health - damage)
  room.emit('hurt', { x: hero.x, y: hero.y, victim: hero.id, damage })
  if (hero.health > 0) return
  room.sendToViewers(hero, 'news', { line: `${hero.name} fell to a ${monster.kind}, and lost half of the gold.` })
  hero.gold = Math.floor(hero.gold / 2)
  sendHome(room, hero)
}

export function pickUp(room: Room, hero: Hero): void {
  room.world.loot.around(hero, 1.5 * TILE, (loot) => {
    const { x, y, item, life } = loot
    // Players should see loot before it is gone.
    if (life > LOOT_SECONDS - 0.5 || (item === 'crown' && hero.hasCrown) || !put(hero.bag, item)) return
    room.despawn(loot)
    room.emit('found', { x, y, hero: hero.id, item })
    if (item !== 'crown') return
    hero.hasCrown = true
    room.broadcast('news', { line: `${hero.name} has won the crown back!` })
  })
}

function drop(room: Room, item: Item, x: number, y: number): void {
  if (!room.canSpawn('loot')) return
  room.spawn('loot', { x: Math.max(0, x - 6 * room.random()), y, item, life: LOOT_SECONDS })
}

function learn(room: Room, hero: Hero, gained: number): void {
  let xp = hero.xp + gained
  while (hero.level < TOP_LEVEL && xp >= xpToLeave(hero.level)) {
    xp -= xpToLeave(hero.level)
    hero.level += 1
    hero.health = fullHealth(hero.level)
    room.emit('cheered', { x: hero.x, y: hero.y, hero: hero.id, about: 'level' })
  }
  hero.xp = Math.min(xp, xpToLeave(hero.level))
}
