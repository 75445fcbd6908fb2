import { NetError } from '@tickmesh/shared'
import { expect, it } from 'vitest'
import { type JoinOptions, joinThrough } from '../src/index.ts'
import { SavedSession } from '../src/session/saved-session.ts'
import { type Pond, pond } from './pond-game.ts'
import { PondLab } from './pond-lab.ts'
import { Tab } from './tab.ts'

function couch() {
  const lab = new PondLab({ graceMs: 20_000 })
  const tab = new Tab(lab)
  /** The first `failures` attempts fail. Each attempt takes `dialMs`. */
  const join = (options: JoinOptions<Pond> = {}, { dialMs = 0, failures = 0 } = {}) => {
    const { host } = tab
    let attempts = 0
    const open = async () => {
      await new Promise<void>((resolve) => host.at(host.now() + dialMs, resolve))
      if (attempts++ < failures) throw new NetError('CONNECT_FAILED', 'no server answers.')
      const { link, far } = lab.connect(host, true)
      lab.server.accept(far)
      return link
    }
    return joinThrough(pond, 'ws://pond.test', host, open, { resumeAfterReload: true, retryMs: 10_000, ...options })
  }
  const seats = async (...joins: ReturnType<typeof join>[]) =>
    (await lab.settle(Promise.all(joins))).map(({ seat }) => seat)
  const reload = () => {
    tab.leave()
    tab.load()
  }
  return { lab, tab, join, seats, reload }
}

it('seats return in the order of the calls of join, in whatever order the joins finish', async () => {
  const { tab, join, seats, reload } = couch()
  expect(await seats(join({}, { dialMs: 400 }), join(), join({}, { dialMs: 200 }))).toEqual([3, 1, 2])
  reload()
  expect(await seats(join({}, { dialMs: 200 }), join({}, { dialMs: 400 }), join())).toEqual([3, 1, 2])
  reload()
  void join({}, { dialMs: 5_000 })
  expect(await seats(join(), join())).toEqual([1, 2])
  reload()
  expect([await seats(join()), await seats(join()), await seats(join())].flat()).toEqual([3, 1, 2])
  expect(tab.kept.size).toBe(0)
})

it('joins that retry in another order keep their own seats', async () => {
  const { tab, join, seats, reload } = couch()
  await seats(join(), join({}, { dialMs: 200 }))
  reload()
  tab.host.random = () => 0.9
  expect(await seats(join({}, { dialMs: 10, failures: 1 }), join({}, { failures: 1 }))).toEqual([1, 2])
})

it('numbered players keep their seats in any order, also if one has left', async () => {
  const { lab, join, seats, reload } = couch()
  for (const options of [{}, { localPlayer: 2 }, { localPlayer: 0 }]) await seats(join(options))
  reload()
  const [third, second, first] = [join({ localPlayer: 0 }), join({ localPlayer: 2 }), join({ localPlayer: 1 })]
  expect(await seats(first, second, third)).toEqual([1, 2, 3])
  await lab.settle((await first).leave())
  reload()
  expect(await seats(join({ localPlayer: 0 }))).toEqual([3])
})

it('a single player whose first join was cancelled returns to the seat that it played in', async () => {
  const { join, seats, reload } = couch()
  await seats(join())
  reload()
  const cancel = new AbortController()
  join({ signal: cancel.signal }).catch(() => {})
  cancel.abort()
  const played = await seats(join())
  reload()
  expect(await seats(join())).toEqual(played)
})

it('the first session has the key and the format of 0.6.0, and refused sessions queue up too', () => {
  const { host, kept } = couch().tab
  const { page } = host
  if (!page) throw new Error('the tab has no page.')
  const saved = (order: number) => new SavedSession({ ...page, wallMs: () => 0 }, 'url pond main', 'pond main', order)
  const old = '9000 old main 1,2,3 7 ws://a\n{"mode":"a\\tb"}'
  const session = { secret: 'old', room: 'main', epoch: [1, 2, 3] as const, heard: 7, urls: ['ws://a'] }
  kept.set('tickmesh url pond main', old)
  expect(saved(1).take()).toEqual(session)
  for (const isRefused of [false, true]) {
    saved(2).keep({ ...session, secret: 'second', graceMs: 9000 }, isRefused)
    saved(1).keep({ ...session, graceMs: 9000, created: { mode: 'a\tb' } }, isRefused)
    expect(kept.get(`tickmesh ${isRefused ? 'refused' : 'url'} pond main`)).toBe(old)
    expect([3, 4, 5].map((order) => saved(order).take()?.secret)).toEqual(['old', 'second', undefined])
  }
})
