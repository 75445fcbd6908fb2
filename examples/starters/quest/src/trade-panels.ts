/** The panel for an item of the bag, and the one for another hero's offer. */
import { NO_ENTITY } from 'tickmesh'
import { entityObjects } from 'tickmesh/client'
import { element, make, write } from './elements.ts'
import { TRADE_REACH } from './game.ts'
import { has, ITEMS, type Item } from './items.ts'
import { onClick } from './panels.ts'
import type { Hero, Room } from './seen.ts'
import { distance } from './terrain.ts'

const panel = element('item')
const price = element<HTMLInputElement>('price')

export function startTrading(room: Room): void {
  let item: Item = 'potion'
  let shownOffer = { from: NO_ENTITY, item: item as Item, price: 0 }
  let offeredMs = 0

  element('bag').onclick = ({ target }) => {
    const slot = target instanceof Element ? target.closest('button') : null
    panel.hidden = !slot || (slot.value === item && !panel.hidden)
    if (!slot) return
    item = slot.value as Item
    write(element('title'), ITEMS[item].title)
    price.valueAsNumber = ITEMS[item].price || ITEMS[item].worth
    element('drink').hidden = item !== 'potion'
  }
  element('drink').onclick = () => room.press('drink')
  onClick(element('drop'), () => room.request('dropParcel', { item }).then(() => 'Click or tap it to pick it up.'))
  onClick(element('pay'), () => room.request('acceptOffer', shownOffer).then(() => 'It is yours.'))
  element('pass').onclick = () => room.send('declineOffer')

  const buyers = entityObjects({
    create({ id }: Hero) {
      const button = element('buyers').appendChild(make('button'))
      onClick(button, async () => {
        if (!price.validity.valid) return price.validationMessage
        await room.request('offer', { to: id, item, price: price.valueAsNumber })
        return 'Offer sent.'
      })
      return button
    },
    update: (button, { name }) => write(button, `Offer to ${name}`),
    remove: (button) => button.remove(),
  })
  room.onClose(() => buyers.clear())

  room.onFrame((view, frame) => {
    const me = view.hero.ownedBy(room.seat)
    if (!me) return
    if (!has(me.bag, item)) panel.hidden = true
    const people = [...view.hero].filter(({ id, owner }) => id !== me.id && !room.players.get(owner)?.attributes.isBot)
    const near = people.filter((hero) => distance(me, hero) <= TRADE_REACH)
    element('buyers').hidden = near.length === 0
    buyers.show(near, frame)

    const offer = { from: me.offeredBy, ...me.offer }
    if (JSON.stringify(offer) !== JSON.stringify(shownOffer)) offeredMs = frame.nowMs
    shownOffer = offer
    // An offer may appear under a finger that only wanted to walk.
    element('pay').inert = frame.nowMs - offeredMs < 1000
    element('offer').hidden = me.offeredBy === NO_ENTITY
    write(element('seller'), `${view.hero.get(me.offeredBy)?.name ?? 'A hero'} offers:`)
    write(element('pay'), `Buy a ${ITEMS[me.offer.item].title} for ${me.offer.price} gold`)
  })
}
