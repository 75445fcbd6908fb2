/** The panels that come and go: shop, stairs, leaderboard, invitations and party. Their buttons make requests to the rules. */
import { NO_ENTITY } from 'tickmesh'
import { entityObjects, type FrameInfo, playerText } from 'tickmesh/client'
import { playSound } from 'tickmesh/sound'
import { element, fillBar, make, write } from './elements.ts'
import { ITEMS, WARES, worthOf } from './items.ts'
import type { Hero, Room, View } from './seen.ts'
import { iconOf } from './sprites.ts'
import { fullHealth } from './strength.ts'
import { terrainOf } from './terrain.ts'

export class Panels {
  /** The hero that the player has clicked, and can invite. */
  chosen = NO_ENTITY
  readonly #room: Room
  readonly #members = entityObjects({
    create: (_hero: Hero) => element('members').appendChild(Object.assign(make('div'), { className: 'bar' })),
    update: (bar, { name, health, level }) => fillBar(bar, `${name} · ${level}`, health / fullHealth(level)),
    remove: (bar) => bar.remove(),
  })

  constructor(room: Room) {
    this.#room = room
    const wares = WARES.map((item) => {
      const { title, about, price } = ITEMS[item]
      const button = make('button', iconOf(room.level, item), title, make('small', about), make('b', `${price} gold`))
      onClick(button, async () => `${title} bought for ${(await room.request('buy', { item })).paid} gold.`)
      return button
    })
    element('wares').replaceChildren(...wares)
    onClick(element('sell'), async () => `You got ${(await room.request('sellLoot')).earned} gold.`)
    onClick(element('invite'), () => {
      const guest = this.chosen
      this.chosen = NO_ENTITY
      return room.request('invite', { guest }).then(() => 'Invitation sent.')
    })
    onClick(element('accept'), () => room.request('answer', { accepts: true }).then(() => 'Welcome to the party!'))
    element('decline').onclick = () => room.send('answer', { accepts: false })
    element('leave').onclick = () => room.send('leaveParty')
    const { isCave } = terrainOf(room.level)
    write(element('climb'), isCave ? 'Go up to the town' : 'Go down into the cave')
    onClick(element('climb'), () => room.request('takeStairs').then(() => (isCave ? 'The town' : 'The cave')))
    element('board').ontoggle = () => showRichest(room)
    const refresh = setInterval(showRichest, 5000, room)
    room.onClose(() => clearInterval(refresh))
    room.onClose(() => this.#members.clear())
  }

  show(view: View, me: Hero, frame: FrameInfo): void {
    element('shop').hidden = !terrainOf(this.#room.level).isAtShop(me)
    element('stairs').hidden = !terrainOf(this.#room.level).isAtStairs(me)
    write(element('sell'), `Sell loot for ${worthOf(me.bag)} gold`)

    const stranger = view.hero.get(this.chosen)
    element('stranger').hidden = !stranger
    if (stranger) write(element('invite'), `Invite ${stranger.name} (level ${stranger.level})`)
    element('invitation').hidden = me.invitedBy === NO_ENTITY
    write(element('host'), `${view.hero.get(me.invitedBy)?.name ?? 'A hero'} invites you to a party.`)

    const friends = [...view.hero].filter(({ id, owner }) => id !== me.id && this.#room.isTeammate(owner))
    element('party').hidden = friends.length === 0
    this.#members.show(friends, frame)
  }
}

function showRichest(room: Room): void {
  if (!element<HTMLDetailsElement>('board').open) return
  const list = element('richest')
  room.request('richest').then(
    ({ top }) => list.replaceChildren(...top.map(({ name, gold }) => make('li', make('b', `${gold}`), name))),
    () => write(list, 'Try again in a moment.'),
  )
}

/** Shows how a request has ended. The button waits meanwhile, so that a double click does not buy twice. */
export function onClick(button: HTMLButtonElement, ask: () => Promise<string>): void {
  const notice = element('notice')
  const end = (text: string, sound: 'coin' | 'click') => {
    button.disabled = false
    write(notice, text)
    notice.animate({ opacity: [1, 1, 1, 1, 0] }, 3000)
    playSound(sound)
  }
  button.onclick = () => {
    button.disabled = true
    ask().then(
      (text) => end(text, 'coin'),
      (error) => {
        console.info(error)
        end(playerText(error), 'click')
      },
    )
  }
}
