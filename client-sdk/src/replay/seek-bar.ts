/** The scrubber's seek bar: shows the moment, the idle periods and the marks, and seeks where the viewer drags. */
import type { Shape } from '@tickmesh/shared'
import type { Mark } from './background-recording-indexer.ts'
import { type IdlePeriod, idlePeriodsOf } from './idle-periods.ts'
import type { ReplayRoom } from './replay-room.ts'
import { clockText, element, setText } from './scrubber-elements.ts'

/** What the controls use of a room of any game. */
export type SeekableRoom = Pick<
  ReplayRoom<Shape>,
  'journal' | 'firstTick' | 'lastTick' | 'position' | 'playing' | 'speed' | 'play' | 'pause' | 'seek'
>

/** More marks, or more idle periods, than this could not be told apart. Later ones are left out. */
const MAX_SHOWN = 2_000

export class SeekBar {
  readonly root = element('div', 'track')
  readonly #room: SeekableRoom
  readonly #rests: readonly IdlePeriod[]
  readonly #past = element('div', 'past')
  readonly #knob = element('div', 'knob')
  readonly #hint = element('div', 'hint')
  readonly #bad = element('div', 'bad')
  #marks = 0
  /** Set while the viewer drags. */
  #drag: { readonly wasPlaying: boolean } | undefined

  constructor(room: SeekableRoom) {
    const { root } = this
    this.#room = room
    this.#rests = idlePeriodsOf(room.journal)
    this.#hint.hidden = true
    this.#bad.hidden = true
    root.append(this.#past, this.#bad, this.#knob, this.#hint)
    for (const { from, to } of this.#rests.slice(0, MAX_SHOWN)) {
      const rest = root.appendChild(element('div', 'rest'))
      rest.style.left = `${this.#percentOf(from)}%`
      rest.style.width = `${this.#percentOf(to) - this.#percentOf(from)}%`
    }
    root.tabIndex = 0
    root.setAttribute('role', 'slider')
    root.setAttribute('aria-label', 'Moment of the match')
    root.addEventListener('mousedown', (event) => event.preventDefault())
    root.addEventListener('pointerdown', (event) => this.#grab(event))
    root.addEventListener('pointermove', (event) => this.#point(event))
    root.addEventListener('lostpointercapture', () => this.#release())
    root.addEventListener('pointerleave', () => {
      this.#hint.hidden = true
    })
  }

  /** The last tick of the idle period that is shown now, if there is one. */
  get restEnd(): number | undefined {
    const { position } = this.#room
    return this.#rests.find(({ from, to }) => position >= from && position < to)?.to
  }

  /** The time from the beginning to this tick, such as `3:07`. */
  timeOf(tick: number): string {
    const { firstTick, journal } = this.#room
    return clockText((tick - firstTick) / journal.game.tickRate)
  }

  update(): void {
    const { position } = this.#room
    const percent = this.#percentOf(position)
    this.#past.style.width = `${percent}%`
    this.#knob.style.left = `${percent}%`
    this.root.setAttribute('aria-valuenow', percent.toFixed(0))
    this.root.setAttribute('aria-valuetext', this.timeOf(position))
  }

  addMark(tick: number, { title, color = '' }: Mark): void {
    if (++this.#marks > MAX_SHOWN) return
    const mark = this.root.appendChild(element('i', 'mark'))
    mark.title = title
    mark.style.left = `${this.#percentOf(tick)}%`
    mark.style.backgroundColor = color
  }

  markFailure(tick: number): void {
    this.#bad.hidden = false
    this.#bad.style.left = `${this.#percentOf(tick)}%`
  }

  #percentOf(tick: number): number {
    const { firstTick, lastTick } = this.#room
    return (100 * Math.max(0, tick - firstTick)) / Math.max(1, lastTick - firstTick)
  }

  #grab(event: PointerEvent): void {
    this.#drag ??= { wasPlaying: this.#room.playing }
    this.#room.pause()
    this.root.setPointerCapture(event.pointerId)
    this.#point(event)
  }

  #point({ clientX }: PointerEvent): void {
    const { firstTick, lastTick } = this.#room
    const { left, width } = this.root.getBoundingClientRect()
    const tick = firstTick + Math.min(1, Math.max(0, (clientX - left) / width)) * (lastTick - firstTick)
    this.#hint.hidden = false
    this.#hint.style.left = `${this.#percentOf(tick)}%`
    setText(this.#hint, this.timeOf(tick))
    if (this.#drag !== undefined) this.#room.seek(tick)
  }

  #release(): void {
    const room = this.#room
    if (this.#drag?.wasPlaying === true && room.position < room.lastTick) room.play()
    this.#drag = undefined
  }
}
