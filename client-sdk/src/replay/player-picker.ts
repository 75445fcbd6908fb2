/** The scrubber's list of players, in which the viewer chooses whose screen to see. */
import type { Seat } from '@tickmesh/shared'
import { element } from './scrubber-elements.ts'

interface Followable {
  readonly seat: Seat
  readonly players: ReadonlyMap<Seat, { readonly seat: Seat; readonly attributes: object }>
  follow(seat: Seat): void
}

export class PlayerPicker {
  readonly root = element('select', 'seats')
  readonly #room: Followable
  #shown = ''

  constructor(room: Followable) {
    const { root } = this
    this.#room = room
    root.title = 'Whose view to show'
    root.addEventListener('change', () => {
      room.follow(Number(root.value))
      root.blur()
    })
  }

  /** Call this when players or attributes have changed. A list that is open stays so while the names are the same. */
  update(): void {
    const { seat, players } = this.#room
    const choices = [...players.values()].map(({ seat, attributes }) => ({ seat, text: labelOf(seat, attributes) }))
    choices.push({ seat: 0, text: 'Spectator' })
    const shown = JSON.stringify([seat, choices])
    if (shown === this.#shown) return
    this.#shown = shown
    this.root.replaceChildren(
      ...choices.map((each) => new Option(each.text, String(each.seat), false, each.seat === seat)),
    )
  }
}

function labelOf(seat: Seat, attributes: object): string {
  const name = 'name' in attributes ? attributes.name : ''
  return typeof name === 'string' && name !== '' ? `${seat}: ${name}` : `Seat ${seat}`
}
