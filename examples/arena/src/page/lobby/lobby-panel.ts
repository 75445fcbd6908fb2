/** The lobby's panel: the list of matches, ways to join one, and chat. lobby-visit.ts connects it to the server. */
import type { LobbyLine, LobbyRoom } from '@tickmesh/shared'
import { element, setText } from '../dom.ts'
import { RoomTable } from './room-table.ts'

export interface LobbyActions {
  quickMatch(): void
  createWithCode(): void
  /** Called with a room from the list, or with a code. */
  enter(room: string): void
  filter(filter: { readonly name: string; readonly freeOnly: boolean }): void
  say(text: string): void
}

const NO_WISHES: LobbyActions = { quickMatch() {}, createWithCode() {}, enter() {}, filter() {}, say() {} }

export class LobbyPanel {
  readonly root = element('div', 'overlay lobby')
  private actions: LobbyActions = NO_WISHES
  private readonly counts = element('span', 'counts')
  private readonly table = new RoomTable()
  private readonly note = element('p', 'note')
  private readonly name = input('Filter by name', 64)
  private readonly freeOnly = element('input', '')
  private readonly code = input('Code or name', 64)
  private readonly lines = element('ol', 'lines')
  private readonly text = input('Say something to everybody here', 300)
  private readonly quick = element('button', 'quick', 'Quick match')
  private readonly create = element('button', '', 'Create with code')
  private readonly join = element('button', '', 'Join')

  constructor() {
    this.freeOnly.type = 'checkbox'
    const free = element('label', 'free', this.freeOnly, 'free seats')
    const byCode = element('form', 'row', this.code, this.join)
    const say = element('form', 'row', this.text)
    const head = element('header', '', element('h1', '', 'ARENA'), this.counts)
    const list = element('section', 'list', element('div', 'row', this.name, free), this.table.root)
    const ways = element('section', 'ways', this.quick, this.create, byCode, this.note, this.lines, say)
    this.root.append(element('div', 'panel', head, element('div', 'columns', list, ways)))
    this.root.hidden = true
    this.quick.onclick = () => this.actions.quickMatch()
    this.create.onclick = () => this.actions.createWithCode()
    this.table.onChoice = (room) => this.actions.enter(room)
    const filter = (): void => this.actions.filter({ name: this.name.value.trim(), freeOnly: this.freeOnly.checked })
    this.name.oninput = filter
    this.freeOnly.onchange = filter
    // A sandboxed iframe may get no `submit`.
    this.join.onclick = (event) => {
      event.preventDefault()
      if (this.code.value.trim() !== '') this.actions.enter(this.code.value.trim())
    }
    this.text.onkeydown = (event) => {
      if (event.key !== 'Enter' || event.isComposing) return
      event.preventDefault()
      if (this.text.value.trim() !== '') this.actions.say(this.text.value.trim())
      this.text.value = ''
    }
  }

  /** The panel can be used only after `connected`, so that nothing is lost that a player types before. */
  open(): void {
    this.say('')
    this.enable(false)
    this.root.hidden = false
  }

  connected(actions: LobbyActions): void {
    this.actions = actions
    this.enable(true)
  }

  close(): void {
    this.root.hidden = true
    this.actions = NO_WISHES
  }

  showRooms(rooms: readonly LobbyRoom[], counts: { readonly rooms: number; readonly players: number }): void {
    this.table.show(rooms)
    setText(this.counts, `${counts.players} in ${counts.rooms} ${counts.rooms === 1 ? 'match' : 'matches'}`)
  }

  showLines(lines: readonly LobbyLine[]): void {
    this.lines.replaceChildren(
      ...lines.slice(-50).map(({ from, text }) => element('li', '', element('b', '', from), ` ${text}`)),
    )
    this.lines.scrollTop = this.lines.scrollHeight
  }

  say(text: string): void {
    setText(this.note, text)
  }

  private enable(is: boolean): void {
    for (const field of [this.name, this.freeOnly, this.code, this.text]) field.disabled = !is
    this.busy(!is)
  }

  /** Disables the buttons while the server looks for a place. */
  busy(is: boolean): void {
    for (const button of [this.quick, this.create, this.join]) button.disabled = is
    this.root.classList.toggle('busy', is)
  }
}

function input(label: string, max: number): HTMLInputElement {
  const made = element('input', '')
  made.placeholder = label
  made.setAttribute('aria-label', label)
  made.maxLength = max
  made.autocomplete = 'off'
  made.spellcheck = false
  return made
}
