/** The heroes that the server plays. They hunt, sell their loot, buy gear, and follow a person who invites them. */
import { defineBots, NO_ENTITY } from 'tickmesh'
import { game, SECOND } from './game.ts'
import { has, ITEMS, worthOf } from './items.ts'
import { fullHealth, isKind, MONSTERS } from './strength.ts'
import { distance, type Point, TILE, terrainOf, tileUnder } from './terrain.ts'

const NAMES = ['Bramble', 'Fern', 'Osric', 'Wren', 'Tansy', 'Hob']
const GEAR = ['sword', 'shield', 'blade'] as const
const SIGHT = 5 * TILE

export const bots = defineBots(game, {
  fill: 6,
  options: (index) => ({ name: NAMES[index % NAMES.length] }),
  play({ view, room, seat, index, seconds, random, request, send }) {
    const me = view.hero.ownedBy(seat)
    // A bot decides once a second, each in another tick.
    if (!me || (room.tick + 5 * index) % SECOND !== 0) return
    const { shop, isAtShop, isInVillage, lairs } = terrainOf(room.level)
    const goTo = (place: Point, target = NO_ENTITY) => ({ go: { ...tileUnder(place), target } })

    if (me.invitedBy !== NO_ENTITY) {
      request('answer', { accepts: true })
      // If the party is full, the invitation stays until it is declined.
      send('answer', { accepts: false })
      send('say', { line: 'Lead the way!' })
    }

    const health = me.health / fullHealth(me.level)
    if (health < 0.4) return has(me.bag, 'potion') ? { drink: true } : goTo(shop)
    if (health < 0.9 && isInVillage(me)) return

    const wish = GEAR.find((item) => !has(me.bag, item)) ?? 'potion'
    const worth = worthOf(me.bag)
    if (isAtShop(me) && worth > 0) return void request('sellLoot')
    if (isAtShop(me) && me.gold >= ITEMS[wish].price && !has(me.bag, wish)) return void request('buy', { item: wish })

    const leader = [...view.hero].find(
      ({ owner }) => room.isTeammate(owner) && !room.players.get(owner)?.attributes.isBot,
    )
    if (leader && distance(me, leader) > 5 * TILE) return goTo(leader)
    const wantsToShop = wish === 'potion' ? worth > 500 : me.gold + worth >= ITEMS[wish].price
    if (!leader && wantsToShop) return goTo(shop)

    // Only a person leads a bot against the golem.
    const dared = Math.min(me.level, MONSTERS.skeleton.level)
    const centre = leader ?? me
    const isBetter = (thing: Point, best?: Point) =>
      distance(centre, thing) < SIGHT && (!best || distance(me, thing) < distance(me, best))
    let loot: Point | undefined
    view.loot.within(centre.x, centre.y, SIGHT, (one) => {
      if (one.item !== 'crown' && isBetter(one, loot)) loot = one
    })
    if (loot && me.bag.length < me.bag.max) return goTo(loot)
    let prey: (Point & { id: number }) | undefined
    view.monster.within(centre.x, centre.y, SIGHT, (one) => {
      if ((leader || MONSTERS[one.kind].level <= dared) && isBetter(one, prey)) prey = one
    })
    if (prey) return goTo(prey, prey.id)
    if (leader || me.path.length > 0) return

    // It walks to one of the hardest lairs that it dares, and tries another one each minute.
    const levelOf = ({ name }: { name: string }) => (isKind(name) ? MONSTERS[name].level : 0)
    const hardest = Math.max(...lairs.map(levelOf).filter((level) => level <= dared))
    const choice = lairs.filter((lair) => levelOf(lair) === hardest)
    const lair = choice[(index + Math.floor(seconds / 60)) % choice.length]
    return lair && goTo({ x: lair.x + random() * lair.width, y: lair.y + random() * lair.height })
  },
})
