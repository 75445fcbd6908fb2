/** What the page always shows of the player's hero: health, level, gold, advice, the bag and a small map. */
import { element, fillBar, make, write } from './elements.ts'
import { has, ITEMS, SLOTS, worthOf } from './items.ts'
import type { Hero, Room, View } from './seen.ts'
import { iconOf, pictureOf } from './sprites.ts'
import { fullHealth, MONSTERS, xpToLeave } from './strength.ts'
import { type Point, TILE, terrainOf } from './terrain.ts'

const name = element<HTMLInputElement>('name')
const minimap = element<HTMLCanvasElement>('minimap')
let shownBag = ''

export function showHud(room: Room, view: View, me: Hero): void {
  if (document.activeElement !== name) name.value = me.name
  write(element('gold'), `${me.gold} gold`)
  fillBar(element('health'), `${me.health} / ${fullHealth(me.level)}`, me.health / fullHealth(me.level))
  fillBar(element('xp'), `Level ${me.level}`, me.xp / xpToLeave(me.level))
  write(element('advice'), adviceFor(me, terrainOf(room.level).isCave))
  showBag(room, me)
  showMinimap(room, view, me)
}

function adviceFor({ bag, gold, level }: Hero, isInCave: boolean): string {
  if (has(bag, 'crown')) return 'The crown is yours. Help others to win it!'
  if (isInCave) return 'Each hall is harder. The golem waits in the last one.'
  if (!has(bag, 'sword') && !has(bag, 'blade')) {
    if (gold + worthOf(bag) >= ITEMS.sword.price) return 'Sell your loot at the shop, and buy a sword.'
    return 'Click or tap to walk. Hunt slimes around the village.'
  }
  if (level < MONSTERS.wolf.level) return 'Click or tap a hero to start a party. Hunt together.'
  if (level < MONSTERS.skeleton.level) return 'Hunt wolves in the woods across the river.'
  if (level < MONSTERS.golem.level) return 'Hunt skeletons in the north-east, and buy better gear.'
  return 'The golem in the cave has the crown. Bring a party!'
}

/** Makes the slots anew only when the bag has changed. */
function showBag(room: Room, { bag }: Hero): void {
  const content = JSON.stringify(bag.toArray())
  if (content === shownBag) return
  shownBag = content
  const slots = bag.toArray().map(({ item, count }) => {
    const slot = make('button', iconOf(room.level, item), make('small', count > 1 ? String(count) : ''))
    return Object.assign(slot, { value: item, title: `${ITEMS[item].title}: ${ITEMS[item].about}` })
  })
  element('bag').replaceChildren(...slots, ...Array.from({ length: SLOTS - slots.length }, () => make('span')))
}

function showMinimap(room: Room, view: View, me: Hero): void {
  const pen = minimap.getContext('2d')
  if (!pen) return
  const scale = minimap.width / (Math.max(room.level.width, room.level.height) * TILE)
  const mark = ({ x, y }: Point, colour: string) => {
    Object.assign(pen, { fillStyle: colour, strokeStyle: '#2b2238', lineWidth: 3 })
    pen.beginPath()
    pen.arc(x * scale, y * scale, 7, 0, 2 * Math.PI)
    pen.fill()
    pen.stroke()
  }
  const picture = pictureOf(room.level)
  pen.drawImage(picture, 0, 0, picture.width * scale, picture.height * scale)
  mark(terrainOf(room.level).shop, '#e0564a')
  mark(terrainOf(room.level).stairs, '#c4bfd0')
  for (const hero of view.hero) if (room.isTeammate(hero.owner)) mark(hero, '#9df59a')
  mark(me, '#ffe36e')
}
