/** How items change hands: by a trade, or as a parcel on the ground. Each function checks first, and changes afterwards. */
import { NO_ENTITY } from 'tickmesh'
import { MOST_GOLD, TRADE_REACH } from './game.ts'
import { type Hero, heroOf, type Player, type Room, refuse } from './heroes.ts'
import { has, ITEMS, type Item, put, take } from './items.ts'
import { distance, TILE } from './terrain.ts'

interface Terms {
  readonly item: Item
  readonly price: number
}

export function offer(room: Room, player: Player, { to, item, price }: Terms & { to: number }): void {
  const seller = heroOf(room, player)
  const buyer = room.world.hero.get(to) ?? refuse('That hero has left.')
  // Bots are not saved, so what they get would vanish.
  if (buyer.id === seller.id || room.players.get(buyer.owner)?.isBot) refuse('Trade with another person.')
  checkCanGive(seller, item)
  checkNear(seller, buyer)
  // An offer stays until it is answered, so a seller cannot raise the price just before the click.
  if (buyer.offeredBy !== NO_ENTITY) refuse(`${buyer.name} has an offer to answer first.`)
  buyer.offeredBy = seller.id
  buyer.offer = { item, price }
}

/** The buyer repeats the offer that its page shows, so both have agreed to the same. */
export function acceptOffer(room: Room, player: Player, { from, item, price }: Terms & { from: number }): void {
  const buyer = heroOf(room, player)
  const isSame = from === buyer.offeredBy && item === buyer.offer.item && price === buyer.offer.price
  if (!isSame) refuse('That offer is over.')
  const seller = room.world.hero.get(from) ?? refuse('That hero has left.')
  checkCanGive(seller, item)
  checkNear(seller, buyer)
  if (buyer.gold < price) refuse(`You need ${price - buyer.gold} more gold.`)
  if (seller.gold + price > MOST_GOLD) refuse(`${seller.name} cannot carry more gold.`)
  if (!put(buyer.bag, item)) refuse('Your bag is full.')
  buyer.offeredBy = NO_ENTITY
  take(seller.bag, item)
  buyer.gold -= price
  seller.gold += price
  room.sendToViewers(seller, 'news', { line: `${seller.name} sold ${buyer.name} a ${ITEMS[item].title}.` })
}

export function declineOffer(room: Room, player: Player): void {
  heroOf(room, player).offeredBy = NO_ENTITY
}

export function dropParcel(room: Room, player: Player, { item }: { item: Item }): void {
  const hero = heroOf(room, player)
  checkCanGive(hero, item)
  if (!room.canSpawn('parcel')) refuse('Too many things lie around. Pick one up first.')
  take(hero.bag, item)
  room.spawn('parcel', { x: hero.x, y: hero.y, item })
}

/** A hero takes only the parcel that its player has clicked. So bots take none. */
export function takeParcel(room: Room, hero: Hero): void {
  const parcel = room.world.parcel.get(hero.target)
  if (!parcel || distance(hero, parcel) > TILE || !put(hero.bag, parcel.item)) return
  room.emit('found', { x: parcel.x, y: parcel.y, hero: hero.id, item: parcel.item })
  room.despawn(parcel)
}

function checkCanGive(hero: Hero, item: Item): void {
  if (item === 'crown') refuse('Each hero must win its own crown.')
  if (!has(hero.bag, item)) refuse(`${hero.name} has no ${ITEMS[item].title}.`)
}

function checkNear(seller: Hero, buyer: Hero): void {
  if (distance(seller, buyer) > TRADE_REACH) refuse('You are too far apart.')
}
