/** What stands over the picture: place, lap, map, the countdown and the results. */
import { entityObjects, type FrameInfo, type RoomOf } from 'tickmesh/client'
import { type Car, colorOf } from './car-model.ts'
import { type game, LAPS, progress } from './game.ts'
import { road } from './track.ts'

interface Race {
  readonly clock: number
  readonly next: number
}

const PLACES = ['1st', '2nd', '3rd']
const TICKS = 60

export class Hud {
  readonly #room: RoomOf<typeof game>
  readonly #shown = new Map<string, string>()

  readonly #dots = entityObjects({
    create: ({ owner }: Car) => draw('circle', { r: 7, fill: colorOf(owner) }),
    update(dot, { x, y }) {
      dot.style.translate = `${x}px ${y}px`
    },
    remove: (dot) => dot.remove(),
  })

  constructor(room: RoomOf<typeof game>) {
    this.#room = room
    document.getElementById('map')?.replaceChildren()
    draw('polygon', { points: road.map(({ x, y }) => `${Math.round(x)},${Math.round(y)}`).join(' ') })
  }

  show(cars: readonly Car[], own: Car, race: Race, frame: FrameInfo): void {
    const order = [...cars].sort((a, b) => progress(b) - progress(a))
    const place = order.indexOf(own) + 1
    this.#set('place', `<b>${PLACES[place - 1] ?? `${place}th`}</b> of ${order.length}`)
    this.#set(
      'lap',
      `Lap <b>${Math.min(LAPS, Math.max(1, own.lap + 1))}</b>/${LAPS}<br>${timeOf(own.time || race.clock)}`,
    )
    this.#set('message', this.#messageOf(own, race, place))
    this.#dots.show(cars, frame)
    this.#set('results', own.time > 0 ? this.#resultsOf(order, own, race) : '')
  }

  #messageOf(own: Car, { clock }: Race, place: number): string {
    if (clock < -3 * TICKS) return '<small>Arrows or stick steer. Hold Drift in bends, let go for a boost.</small>'
    if (clock < 0) return String(Math.ceil(-clock / TICKS))
    if (clock < TICKS) return 'Go!'
    if (own.time > 0 && clock < own.time + 2 * TICKS) return place === 1 ? 'You win!' : 'Finish!'
    return ''
  }

  #resultsOf(order: readonly Car[], own: Car, { clock, next }: Race): string {
    if (clock < own.time + 2 * TICKS) return ''
    const rows = order.map((car, index) => {
      const { name = '', wins = 0 } = this.#room.players.get(car.owner)?.attributes ?? {}
      const cup = wins > 0 ? ` <small>${wins} won</small>` : ''
      const time = car.time > 0 ? timeOf(car.time) : 'driving'
      return `<tr class="${car === own ? 'own' : ''}"><td>${index + 1}<td style="color:${colorOf(car.owner)}">●<td>${asText(name)}${cup}<td>${time}`
    })
    return `${rows.join('')}<tr><td colspan="4">Next race in ${Math.ceil(next)}`
  }

  /** Changes an element only if its text changes, which costs much less. */
  #set(id: string, html: string): void {
    if (this.#shown.get(id) === html) return
    this.#shown.set(id, html)
    const element = document.getElementById(id)
    if (element) element.innerHTML = html
  }
}

function timeOf(ticks: number): string {
  const seconds = Math.max(0, ticks) / TICKS
  return `${Math.floor(seconds / 60)}:${(seconds % 60).toFixed(1).padStart(4, '0')}`
}

/** Adds a shape to the map, whose units are metres. */
function draw(shape: 'circle' | 'polygon', attributes: Readonly<Record<string, string | number>>): SVGElement {
  const element = document.createElementNS('http://www.w3.org/2000/svg', shape)
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, String(value))
  document.getElementById('map')?.append(element)
  return element
}

/** Names come from other players, so they must not become part of the page's code. */
function asText(text: string): string {
  return text.replace(/[&<>"]/g, (character) => `&#${character.charCodeAt(0)};`)
}
