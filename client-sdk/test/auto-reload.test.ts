import { type LobbyPlace, NetError } from '@tickmesh/shared'
import { packControl } from '@tickmesh/shared/internal'
import { describe, expect, it } from 'vitest'
import { autoReload, joinThrough, placeBeforeReload, type ReloadWhen, type Room } from '../src/index.ts'
import { type Pond, pond } from './pond-game.ts'
import { PondLab } from './pond-lab.ts'
import { Tab } from './tab.ts'

const MISMATCH = { code: 'SCHEMA_MISMATCH', message: 'another version.' } as const

/** A tab whose page joins as soon as it is loaded, and reloads by `autoReload`. */
class Visit {
  readonly lab = new PondLab({ graceMs: 20_000 })
  readonly tab = new Tab(this.lab)
  /** When the page has reloaded. */
  readonly reloadsMs: number[] = []
  /** The server refuses so many of the next connections, whatever their page. */
  refusedDials = 0
  readonly dialled: string[] = []
  /** The server refuses so many of the next pages, because they are old. */
  stalePages = 0
  url = 'ws://old.test'
  place: LobbyPlace | undefined
  room: Room<Pond> | undefined
  reloads
  readonly #when: ReloadWhen<Room<Pond>>

  constructor(when: ReloadWhen<Room<Pond>>) {
    this.#when = when
    this.reloads = this.#open()
  }

  #open() {
    const { lab, tab } = this
    const { host } = tab
    const isStale = this.stalePages-- > 0
    const dial = async (url: string) => {
      this.dialled.push(url)
      const { link, far } = lab.connect(host, true)
      if (!isStale && this.refusedDials-- <= 0) lab.server.accept(far)
      else
        far.attach({ onMessage: () => far.send('reliable', packControl({ t: 'refused', ...MISMATCH })), onClose() {} })
      return link
    }
    const reload = () => {
      this.reloadsMs.push(lab.scheduler.now())
      tab.leave()
      tab.load()
      this.room = undefined
      this.reloads = this.#open()
    }
    const reloads = autoReload({ reloadWhen: this.#when, host, reload })
    reloads.room(joinThrough(pond, this.url, host, dial), this.place).then(
      (room) => {
        this.room = room
      },
      (error: unknown) => expect(error).toBeInstanceOf(NetError),
    )
    return reloads
  }

  async tell(message: object, ms = 1_000): Promise<void> {
    this.lab.server.players.at(-1)?.tell(message)
    await this.lab.run(ms)
  }

  /** The match ends on the old version. */
  hearNotice(): Promise<void> {
    return this.tell({ t: 'notice', kind: 'stopping', ms: 60_000, newVersion: true })
  }

  /** The match moves on to the new version, at another address. */
  moveOn(stalePages = 0, ms = 1_000): Promise<void> {
    this.stalePages = stalePages
    this.url = 'ws://new.test'
    return this.tell({ t: 'bye', ...MISMATCH }, ms)
  }
}

async function playing(when: ReloadWhen<Room<Pond>>): Promise<Visit> {
  const visit = new Visit(when)
  await visit.lab.run(1_000)
  expect(visit.room?.open).toBe(true)
  return visit
}

describe('a page whose match ends on the old version', () => {
  it("reloads at once with 'now', and frees its seat", async () => {
    const visit = await playing('now')
    const [before] = visit.lab.server.players
    await visit.hearNotice()
    expect(visit.reloadsMs).toHaveLength(1)
    expect(visit.room?.resumed).toBe(false)
    expect(visit.lab.server.players).not.toContain(before)
  })

  it('waits until the function of the author says that the moment is good', async () => {
    let isOver = false
    const visit = await playing(() => isOver)
    await visit.hearNotice()
    expect([visit.reloads.state, visit.reloadsMs.length]).toEqual(['waiting', 0])
    isOver = true
    await visit.lab.run(1_000)
    expect([visit.reloads.state, visit.reloadsMs.length]).toEqual(['current', 1])
  })

  it.each(['ended' as const, () => false])('reloads at the latest when the room ends', async (when) => {
    const visit = await playing(when)
    await visit.hearNotice()
    expect(visit.reloadsMs).toEqual([])
    await visit.tell({ t: 'bye', code: 'ROOM_CLOSED', message: '' })
    expect(visit.reloadsMs).toHaveLength(1)
  })

  it("waits for the player's button with 'asked'", async () => {
    const visit = await playing('asked')
    await visit.hearNotice()
    await visit.tell({ t: 'bye', code: 'ROOM_CLOSED', message: '' })
    expect([visit.reloads.state, visit.reloadsMs.length]).toEqual(['asking', 0])
    visit.reloads.reload()
    expect(visit.reloadsMs).toHaveLength(1)
  })

  it('leaves the notice to the listener of the page, however late that comes', async () => {
    const visit = await playing('ended')
    await visit.hearNotice()
    const heard: unknown[] = []
    visit.room?.onNotice((notice) => heard.push(notice))
    await visit.lab.run(10)
    expect(heard).toMatchObject([{ kind: 'stopping', newVersion: true }])
  })
})

describe('a page whose match moves on to the new version', () => {
  it('reloads into its seat, also at another address, and without `resumeAfterReload`', async () => {
    const visit = await playing(() => false)
    await visit.moveOn()
    expect([visit.reloadsMs.length, visit.room?.resumed, visit.lab.server.players.length]).toEqual([1, true, 1])
  })

  it('goes straight to the server that has the match now', async () => {
    const visit = await playing('ended')
    await visit.tell({ t: 'bye', ...MISMATCH, url: 'ws://other.test' })
    expect([visit.dialled, visit.room?.resumed]).toEqual([['ws://old.test', 'ws://other.test'], true])
  })

  it('does not become a new player if the match reaches its version just after it was refused', async () => {
    const visit = await playing('ended')
    visit.refusedDials = 1
    await visit.moveOn(0, 3_000)
    expect([visit.room?.resumed, visit.lab.server.players.length]).toEqual([true, 1])
  })

  it('keeps the seat while a cache serves the old page, and waits longer each time', async () => {
    const visit = await playing('ended')
    await visit.moveOn(2, 6_000)
    const [first = 0, second = 0, third = 0] = visit.reloadsMs
    expect([visit.reloadsMs.length, visit.room?.resumed]).toEqual([3, true])
    expect(second - first).toBeGreaterThanOrEqual(500)
    expect(third - second).toBeGreaterThanOrEqual(2_000)
  })

  it('asks the player after four reloads in vain, and tells the next page its room', async () => {
    const visit = await playing('ended')
    visit.place = { room: 'main', url: 'ws://old.test', ticket: 'unused' }
    await visit.moveOn(100, 15_000)
    expect([visit.reloads.state, visit.reloadsMs.length]).toEqual(['asking', 4])
    expect(placeBeforeReload(visit.tab.host)).toEqual(visit.place)
    visit.stalePages = 0
    visit.reloads.reload()
    await visit.lab.run(1_000)
    expect([visit.room?.resumed, placeBeforeReload(visit.tab.host)]).toEqual([true, undefined])
  })

  it('reloads by itself at each of many releases', { tags: ['long'] }, async () => {
    const visit = await playing('ended')
    for (let release = 0; release < 5; release++) await visit.moveOn(0, 6_000)
    expect([visit.reloadsMs.length, visit.room?.resumed]).toEqual([5, true])
  })

  it('asks the player if it has no storage, because it could not notice a loop', async () => {
    const visit = await playing('now')
    visit.tab.hasStorage = false
    await visit.moveOn()
    expect([visit.reloads.state, visit.reloadsMs.length]).toEqual(['asking', 0])
  })

  it('joins as a new player if its seat is gone', async () => {
    const visit = await playing('ended')
    for (const player of visit.lab.server.players) player.secret = 'another'
    await visit.moveOn(0, 1_500)
    expect([visit.room?.open, visit.room?.resumed]).toEqual([true, false])
  })
})

it('a page does not reload when its server only restarts', async () => {
  const visit = await playing('now')
  await visit.tell({ t: 'notice', kind: 'stopping', ms: 1_000 })
  await visit.tell({ t: 'bye', code: 'SERVER_STOPPING', message: '' })
  expect([visit.reloads.state, visit.reloadsMs.length]).toEqual(['current', 0])
})
