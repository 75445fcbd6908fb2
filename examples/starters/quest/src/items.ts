/** The things that heroes carry, and how a bag holds them. */
import { enumeration, int, type List, list, type ReadonlyList, record } from 'tickmesh'

export const item = enumeration('potion', 'sword', 'shield', 'blade', 'jelly', 'fang', 'bone', 'crown')
export type Item = keyof typeof ITEMS

/** The shop sells what has a `price`, and buys what has a `worth`. */
export const ITEMS = {
  potion: { title: 'Potion', about: 'Heals half', price: 8, worth: 0 },
  sword: { title: 'Sword', about: '+4 attack', price: 20, worth: 0 },
  shield: { title: 'Shield', about: 'Halves bites', price: 60, worth: 0 },
  blade: { title: 'Fire blade', about: '+12 attack', price: 180, worth: 0 },
  jelly: { title: 'Jelly', about: 'From a slime', price: 0, worth: 3 },
  fang: { title: 'Fang', about: 'From a wolf', price: 0, worth: 7 },
  bone: { title: 'Bone', about: 'From a skeleton', price: 0, worth: 14 },
  crown: { title: 'Crown', about: 'You have won it back', price: 0, worth: 0 },
}

export const WARES = (Object.keys(ITEMS) as Item[]).filter((item) => ITEMS[item].price > 0)

export const SLOTS = 10
const STACK = 20
export const bag = list(record({ item, count: int(1, STACK) }), SLOTS)

export interface Stack {
  readonly item: Item
  readonly count: number
}

export const has = (bag: ReadonlyList<Stack>, item: Item) => bag.findIndex((stack) => stack.item === item) >= 0

/** The gold that the shop pays for all loot in the bag. */
export const worthOf = (bag: ReadonlyList<Stack>) =>
  bag.toArray().reduce((sum, { item, count }) => sum + ITEMS[item].worth * count, 0)

/** Adds one item. Returns false if the bag is full. */
export function put(bag: List<Stack>, item: Item): boolean {
  const index = bag.findIndex((stack) => stack.item === item && stack.count < STACK)
  const stack = index < 0 ? undefined : bag.at(index)
  if (stack) bag.update(index, { count: stack.count + 1 })
  else if (bag.length < bag.max) bag.push({ item, count: 1 })
  else return false
  return true
}

/** Removes one item. Returns false if the bag has none. */
export function take(bag: List<Stack>, item: Item): boolean {
  const index = bag.findIndex((stack) => stack.item === item)
  const stack = index < 0 ? undefined : bag.at(index)
  if (!stack) return false
  if (stack.count === 1) bag.removeAt(index)
  else bag.update(index, { count: stack.count - 1 })
  return true
}
