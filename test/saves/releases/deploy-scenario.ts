/**
 * Plays releases and rollbacks, and compares each player and each world with its model after each of them.
 *
 * Ann stays in the lasting town, and Eve in the cave. Cy travels during each release. Bob is offline during each, and the
 * farm sleeps. Dee and the attic sleep through all but the last.
 */
import { expect } from 'vitest'
import { giftsFor, loaded, type Save } from './character-model.ts'
import type { Design } from './design.ts'
import { Fleet, type Site } from './fleet.ts'
import { LASTING, TIMER_MS, versionOf } from './version.ts'
import { WorldModel } from './world-model.ts'

/** Cy reaches the new release before its room, leaves while the room moves, or goes to the new release and back. */
export const TRAVELS = ['ahead', 'during the move', 'there and back'] as const
export type Travel = (typeof TRAVELS)[number]

const STAYING = ['ann', 'eve', 'cy']

export class DeployScenario {
  readonly #count: (outcome: string) => void
  readonly #fleet: Fleet
  readonly #saves = new Map<string, Save>()
  readonly #resumeTokens = new Map<string, string>()
  readonly #worlds = new Map(LASTING.map((id) => [id, new WorldModel()]))
  #site: Site
  #gifts = 0
  #isCyOnTheWay = false

  constructor(first: Design, count: (outcome: string) => void) {
    this.#count = count
    this.#fleet = new Fleet(this.#versionOf(first))
    this.#site = this.#fleet.first
  }

  get log(): string[] {
    return this.#fleet.log
  }

  /** Everybody gets in, and every world wakes, unless the release refuses them. Then the sleepers go again. */
  async visit({ hasGifts, hasSleepers }: { hasGifts: boolean; hasSleepers: boolean }): Promise<void> {
    const site = this.#site
    const { design } = site.version
    const worlds = hasSleepers ? LASTING : ['town', 'farm']
    const guests = hasSleepers ? ['bob', 'dee'] : ['bob']
    const awake = worlds.flatMap((id) => this.#wake(id) ?? [])
    for (const { model } of awake) model.rung.length = 0
    this.#fleet.rig.run(TIMER_MS + 200)
    for (const { room, model } of awake) {
      this.#count(model.hasUnfit(design) ? 'world: a part waits' : 'world: whole')
      model.check(room, design)
      if (hasGifts) room.call(() => model.give(room, design))
    }
    for (const id of worlds) if (id !== 'town') site.close(id)
    for (const account of STAYING) {
      const home = account === 'ann' && site.room('town') !== undefined ? 'town' : 'cave'
      if (site.room(home) === undefined) site.open(home)
      await this.#enter(site, account, home)
    }
    for (const account of guests) await this.#enter(site, account, 'inn')
    for (const account of this.#saves.keys()) this.#checkSeated(site, account)
    if (hasGifts) this.#giveToPlayers()
    for (const account of guests) this.#leave(site, account)
  }

  async release(design: Design, travel: Travel): Promise<void> {
    const [old, next] = [this.#site, this.#fleet.start(this.#versionOf(design))]
    this.#site = next
    this.#travel(old)
    if (this.#isCyOnTheWay && travel !== 'during the move') {
      await this.#enter(next, 'cy', 'inn')
      if (travel === 'there and back') this.#travel(next)
      if (this.#isCyOnTheWay) await this.#enter(old, 'cy', 'cave')
    }
    for (const id of ['cave', 'town']) if (old.room(id) !== undefined) await this.#move(id, old, next)
    if (this.#isCyOnTheWay) await this.#enter(next, 'cy', 'inn')
    if (next.seatOf('cy')?.room.id === 'inn') this.#leave(next, 'cy')
    if (old !== this.#fleet.first) old.shard.call((node, nowMs) => node.leave(nowMs))
  }

  /** Those who had the same gifts must have the same row, wherever they were during the releases. */
  finish(): void {
    for (const account of STAYING) this.#leave(this.#site, account)
    const [offline, ...others] = ['bob', ...STAYING].map((account) => this.#stored(account))
    for (const other of others) expect(other, 'the save of a player who was online').toEqual(offline)
  }

  #versionOf(design: Design) {
    return versionOf(design, (room, { id }, tag) =>
      this.#worlds.get(room)?.rung.push({ of: id, spot: Number(tag), part: 'timer', value: 1 }),
    )
  }

  #wake(id: string) {
    const site = this.#site
    const row = () => this.#fleet.rows.get(`room:releases:${id}`)
    const [before, model] = [row(), this.#worlds.get(id) ?? new WorldModel()]
    const room = site.room(id) ?? site.open(id)
    if (room !== undefined) return { room, model }
    this.#count('world: refused')
    expect(model.hasUnfit(site.version.design), `${id} is refused with a reason`).toBe(true)
    expect(row(), `the row of the refused ${id}`).toEqual(before)
    return undefined
  }

  async #enter(site: Site, account: string, room: string): Promise<void> {
    if (site.seatOf(account) !== undefined && !this.#isCyOnTheWay) return
    if (this.#isCyOnTheWay) this.#fleet.rig.run(150)
    this.#isCyOnTheWay = false
    const page = await site.join(account, room)
    const save = loaded(site.version.design, this.#saves.get(account))
    this.#count(`player: ${save === undefined ? 'unfit' : 'loaded'}`)
    expect(page.closed?.code, `${account} joins (${page.closed?.message})`).toBe(save ? undefined : 'JOIN_REFUSED')
    if (page.welcome?.resume) this.#resumeTokens.set(account, page.welcome.resume)
    if (save !== undefined) return void this.#saves.set(account, save)
    this.#fleet.rig.run(300)
    this.#leave(site, account)
  }

  /** A match that the release does not take ends on its own version, as at the end of a drain. */
  async #move(id: string, old: Site, next: Site): Promise<void> {
    const seated = [...this.#saves.keys()].filter((account) => old.seatOf(account)?.room.id === id)
    const saves = seated.map((account) => loaded(next.version.design, this.#saves.get(account)))
    const hasMoved = old.move(id, next)
    if (seated.length > 0) this.#count(`match: ${hasMoved ? 'moved on' : 'ended'}`)
    if (!hasMoved) {
      const mayEnd = seated.length === 0 || saves.includes(undefined) || this.#worlds.has(id)
      expect(mayEnd, `the match in ${id} ends with a reason`).toBe(true)
      old.close(id)
      for (const account of seated) this.#checkStored(account)
      return
    }
    for (const [at, account] of seated.entries()) {
      const save = saves[at]
      if (account === 'cy' && this.#isCyOnTheWay) continue
      if (save === undefined) expect.fail(`${id} has moved on with ${account}, whose belongings do not fit`)
      this.#saves.set(account, save)
      const page = await next.join(account, id, this.#resumeTokens.get(account))
      expect(page.welcome?.resumed, `${account} is back in the seat (${page.closed?.message})`).toBe(true)
      if (page.welcome?.resume) this.#resumeTokens.set(account, page.welcome.resume)
    }
  }

  #travel(from: Site): void {
    const seat = from.seatOf('cy')
    if (seat === undefined) return
    // The shards of this rig reserve no seats for each other, so the page chooses its destination.
    expect(seat.room.call(() => seat.room.travel(seat.player, { room: 'road' }))).toBe(true)
    this.#isCyOnTheWay = true
  }

  #leave(site: Site, account: string): void {
    const seat = site.seatOf(account)
    seat?.room.call(() => seat.room.kick(seat.player, 'Good night.'))
    this.#fleet.rig.run(300)
    this.#checkStored(account)
  }

  #giveToPlayers(): void {
    const { design, character, heroOf } = this.#site.version
    this.#gifts++
    for (const [account, { version, data }] of this.#saves) {
      const seat = this.#site.seatOf(account)
      if (seat === undefined) continue
      const gifts = giftsFor(design, data, this.#gifts)
      const hero = heroOf(seat.room, seat.player) ?? {}
      seat.room.call(() => {
        for (const [name, value] of Object.entries(gifts))
          if (name in hero) hero[name] = value
          else character.change(seat.player, (own) => Object.assign(own, { [name]: value }))
      })
      this.#saves.set(account, { version, data: { ...data, ...gifts } })
    }
  }

  #checkSeated(site: Site, account: string): void {
    const seat = site.seatOf(account)
    if (seat === undefined) return
    const { character, fieldsOf } = site.version
    const owned = { ...character.of(seat.player), ...fieldsOf(seat.room, seat.player) }
    expect(owned, `what ${account} has in the game`).toEqual(this.#saves.get(account)?.data)
  }

  #checkStored(account: string): void {
    expect(this.#stored(account), `the save of ${account}`).toEqual(this.#saves.get(account))
  }

  #stored(account: string) {
    const row = this.#fleet.rows.get(`player:main:${account}`)
    return row && { version: row.version, data: JSON.parse(row.data) }
  }
}
