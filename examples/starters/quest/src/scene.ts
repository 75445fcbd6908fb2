/** Draws the world: the map, loot, monsters, heroes, and the words above them. */
import { type WorldCanvas, worldCanvas } from 'tickmesh/canvas'
import { has } from './items.ts'
import type { Hero, Monster, Room, View } from './seen.ts'
import { pictureOf, spriteOf, stamp } from './sprites.ts'
import { fullHealth, MONSTERS } from './strength.ts'
import { middleOf, type Point, TILE } from './terrain.ts'

/** From corner to corner of any screen. The radius of `interest` in the rules must be more than half of it. */
const SCREEN = 32 * TILE
const SWING_MS = 200

export class Scene {
  readonly toWorld: WorldCanvas['toWorld']
  readonly #room: Room
  readonly #size = { width: 1, height: 1 }
  readonly #canvas: WorldCanvas
  /** What the page remembers of each hero in view, to move its sprite. */
  #poses = new Map<number, Point & { side: number; movedMs: number }>()
  #swings: { hero: number; monster: number; atMs: number }[] = []
  #floating: (Point & { text: string; colour: string; atMs: number })[] = []
  #speeches: { hero: number; line: string; atMs: number }[] = []

  constructor(room: Room) {
    const { width, height } = room.level
    this.#room = room
    this.#canvas = worldCanvas({ width: width * TILE, height: height * TILE, view: this.#size })
    this.toWorld = this.#canvas.toWorld
  }

  swing(hero: number, monster: number): void {
    this.#swings.push({ hero, monster, atMs: performance.now() })
  }

  float({ x, y }: Point, text: string, colour: string): void {
    this.#floating.push({ x, y, text, colour, atMs: performance.now() })
  }

  speak(hero: number, line: string): void {
    this.#speeches = [...this.#speeches.filter((old) => old.hero !== hero), { hero, line, atMs: performance.now() }]
  }

  draw(view: View, me: Hero, nowMs: number): void {
    const { pen, clear } = this.#canvas
    const zoom = SCREEN / Math.hypot(innerWidth, innerHeight)
    Object.assign(this.#size, { width: innerWidth * zoom, height: innerHeight * zoom })
    clear(me)
    Object.assign(pen, { imageSmoothingEnabled: false, textAlign: 'center', lineJoin: 'round' })
    pen.font = `bold ${Math.max(4.5, 12 * zoom)}px system-ui`
    pen.drawImage(pictureOf(this.#room.level), 0, 0)

    pen.fillStyle = '#fffa'
    for (const { x, y } of me.path.toArray().map(middleOf)) pen.fillRect(x - 1, y - 1, 2, 2)
    for (const parcel of view.parcel) this.#sprite(parcel.item, parcel, 12)
    for (const { x, y, item } of view.loot) this.#sprite(item, { x, y: y + Math.sin(nowMs / 200 + x) }, 12)

    this.#swings = this.#swings.filter(({ atMs }) => nowMs - atMs < SWING_MS)
    for (const id of this.#poses.keys()) if (!view.hero.get(id)) this.#poses.delete(id)
    for (const figure of [...view.monster, ...view.hero].sort((a, b) => a.y - b.y)) {
      if (figure.type === 'monster') this.#monster(figure, nowMs)
      else this.#hero(figure, view, me, nowMs)
    }

    for (const hero of view.hero) {
      const isFriend = this.#room.isTeammate(hero.owner)
      this.#text(hero.name, hero.x, hero.y - 17, hero.id === me.id ? '#ffe36e' : isFriend ? '#9df59a' : '#fff')
      if (isFriend || hero.id === me.id) this.#bar(hero.x, hero.y - 15, hero.health / fullHealth(hero.level), '#6fdc6a')
    }
    this.#floating = this.#floating.filter(({ atMs }) => nowMs - atMs < 900)
    for (const { text, x, y, colour, atMs } of this.#floating) this.#text(text, x, y - 6 - (nowMs - atMs) / 50, colour)
    this.#speeches = this.#speeches.filter(({ atMs }) => nowMs - atMs < 6000)
    for (const { hero, line } of this.#speeches) this.#bubble(view.hero.get(hero), line)
  }

  #monster({ id, x, y, vx, vy, kind, health }: Monster, nowMs: number): void {
    const size = kind === 'golem' ? 2 * TILE : TILE
    const hop = Math.abs(Math.sin(nowMs / 130 + id)) * (vx || vy ? 1.5 : 0.4)
    this.#sprite(kind, { x, y }, size, hop, vx < 0 ? -1 : 1)
    if (health < MONSTERS[kind].health) this.#bar(x, y - size + 2, health / MONSTERS[kind].health, '#f2604f')
  }

  #hero({ id, x, y, owner, hasCrown }: Hero, view: View, me: Hero, nowMs: number): void {
    const pose = this.#poses.get(id) ?? { x, y, side: 1, movedMs: 0 }
    if (Math.abs(x - pose.x) > 0.1) pose.side = Math.sign(x - pose.x)
    if (x !== pose.x || y !== pose.y) pose.movedMs = nowMs
    this.#poses.set(id, Object.assign(pose, { x, y }))
    const swing = this.#swings.find(({ hero }) => hero === id)
    const foe = swing && view.monster.get(swing.monster)
    if (foe) pose.side = foe.x < x ? -1 : 1
    const hop = nowMs - pose.movedMs < 100 ? 1.5 * Math.abs(Math.sin(nowMs / 70)) : 0
    this.#sprite('hero', { x, y }, TILE, hop, pose.side, owner - 1)

    const { pen } = this.#canvas
    pen.save()
    pen.translate(x, y - hop)
    if (hasCrown) {
      pen.translate(0, -11)
      stamp(pen, spriteOf(this.#room.level, 'crown'), 10)
      pen.translate(0, 11)
    }
    if (swing) {
      const aim = foe ? Math.atan2(foe.y - y, foe.x - x) : Math.acos(pose.side)
      pen.rotate(aim - 0.4 + (2.2 * (nowMs - swing.atMs)) / SWING_MS)
      pen.translate(8, -8)
      stamp(pen, spriteOf(this.#room.level, id === me.id && has(me.bag, 'blade') ? 'blade' : 'sword'))
    }
    pen.restore()
  }

  /** A sprite stands on its shadow. `side` is 1 to look right, and -1 to look left. */
  #sprite(name: string, { x, y }: Point, size: number, hop = 0, side = 1, variant = 0): void {
    const { pen } = this.#canvas
    pen.save()
    pen.fillStyle = '#14182840'
    pen.beginPath()
    pen.ellipse(x, y + 3, size / 3, size / 8, 0, 0, 2 * Math.PI)
    pen.fill()
    pen.transform(side, 0, 0, 1, x, y + 4 - size / 2 - hop)
    stamp(pen, spriteOf(this.#room.level, name, variant), size)
    pen.restore()
  }

  #bar(x: number, y: number, share: number, colour: string): void {
    const { pen } = this.#canvas
    pen.fillStyle = '#2b2238'
    pen.fillRect(x - 7.5, y - 0.5, 15, 2.5)
    pen.fillStyle = colour
    pen.fillRect(x - 7, y, 14 * share, 1.5)
  }

  #text(text: string, x: number, y: number, colour: string): void {
    const { pen } = this.#canvas
    Object.assign(pen, { strokeStyle: '#2b2238', lineWidth: 1.2, fillStyle: colour })
    pen.strokeText(text, x, y, 5 * TILE)
    pen.fillText(text, x, y, 5 * TILE)
  }

  /** The chat's box has the whole line. */
  #bubble(hero: Point | undefined, line: string): void {
    if (!hero) return
    const { pen } = this.#canvas
    const letters = [...line]
    const text = letters.length > 30 ? `${letters.slice(0, 29).join('')}…` : line
    const width = Math.min(8 * TILE, pen.measureText(text).width)
    pen.fillStyle = '#fffe'
    pen.beginPath()
    pen.roundRect(hero.x - width / 2 - 3, hero.y - 33, width + 6, 9, 3)
    pen.fill()
    pen.fillStyle = '#2b2238'
    pen.fillText(text, hero.x, hero.y - 26.7, width)
  }
}
