/** Takes one room with every optional feature through idle, live migration, failover and close, with real clients. */
import { readdirSync } from 'node:fs'
import { openJournal } from '@tickmesh/shared'
import { JournalVerifier } from '@tickmesh/shared/internal'
import {
  defineCharacter,
  defineGame,
  int,
  WAITING_ROOM_PLAYER,
  waitingRoomMessages,
  watchable,
  withWaitingRoom,
} from 'tickmesh'
import { expect, it } from 'vitest'
import { keepPast, pastOf } from '../../server/src/features/console/replay-buffer-controller.ts'
import type { ReplayClip } from '../../server/src/features/console/replay-clip.ts'
import { deliver } from '../../server/src/features/deliveries/deliver.ts'
import { WORLD_SAVE_AFTER_MS } from '../../server/src/features/saves/save-session.ts'
import { readWorld } from '../../server/src/features/worlds/stored-world.ts'
import { ROSTER } from '../../server/src/room/api/ranked-reserved-names.ts'
import { MemoryStore } from '../../server/src/store/memory-store.ts'
import { SpectatedCluster } from '../cluster/spectated-cluster.ts'

const entities = { hero: { fields: { gold: int(0, 99) } }, sign: { fields: { gold: int(0, 99) } } }
const game = defineGame({
  id: 'all',
  tickRate: 20,
  maxPlayers: 2,
  input: {},
  watch: watchable(),
  entities,
  attributes: { room: { games: 0 }, player: WAITING_ROOM_PLAYER },
  messages: { toServer: waitingRoomMessages() },
})
const purse = defineCharacter({ initial: { gold: 0, gifts: 0 } })
const own = {
  lasting: true,
  character: purse,
  savedFields: { hero: ['gold'] },
  answers: { gift: (_room, { player }) => void purse.change(player, (data) => data.gifts++) },
  onCreate: (room) => void room.spawn('sign', {}),
  onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }),
}
const rules = withWaitingRoom(own, { isWaiting: () => true, start: (room) => void room.attributes.games++ })
const roster = { id: 'one', queue: 'duel', teams: ['ann', 'bob'].map((account) => [{ account, name: account }]) }
const goldIn = (world) => world.hero.ownedBy(1)?.gold
const ask = (store, name, given) => new Promise((resolve) => store.ask(name, given, ({ result }) => resolve(result)))
const savedAnn = async (store) => JSON.parse((await ask(store, 'exportAccount', { account: 'ann' })).characters[0].data)

async function openMatch() {
  const memory = new MemoryStore(() => 0)
  const asked = []
  const store = {
    ask(name, given, done) {
      asked.push({ name, text: JSON.stringify(given) })
      memory.ask(name, given, done)
    },
  }
  const recordings = []
  const record = () => {
    const file = { chunks: [], isEnded: false }
    recordings.push(file)
    const sink = {
      write: (bytes) => file.chunks.push(bytes.slice()),
      end: () => Object.assign(file, { isEnded: true }),
    }
    return { sink, startedAt: '' }
  }
  const version = { game, rules, store, isRanked: true, rebalance: false, options: () => ({ record, keepPast }) }
  const cluster = new SpectatedCluster(game, Array(3).fill(version), { [ROSTER]: roster })
  await cluster.join({ auth: 'ann' })
  const bob = await cluster.join({ auth: 'bob' })
  const core = () => cluster.owner.server.host.runner.roomNamed('main')
  return { cluster, memory, asked, recordings, bob, core, player: (seat) => core().forRules.players.get(seat) }
}

/** One case for each folder of features/. A case starts its feature, and returns checks that get player 1's gold. */
const FEATURES = {
  characters: ({ player, memory }) => ({
    works: (gold) => expect(purse.of(player(1)).gold).toBe(gold),
    closed: async (gold) => expect(await savedAnn(memory)).toMatchObject({ gold }),
  }),
  console: ({ core }) => {
    let clip: ReplayClip
    const shown = () =>
      clip.at(
        clip.lastTick,
        async (run) => run(),
        ({ sim }) => goldIn(sim.world.byName),
      )
    return {
      async works(gold) {
        clip = pastOf(core().backup).hold()
        expect(await shown()).toBe(gold)
      },
      closed: async (gold) => expect(await shown()).toBe(gold - 1),
    }
  },
  deliveries: ({ cluster, player, memory }) => {
    const parts = { database: { request: (name, given) => ask(memory, name, given) }, games: [{ game, rules }] }
    return {
      async works(gold) {
        await deliver(parts, { account: 'ann', name: 'gift', data: null, id: `order-${gold}` })
        await cluster.run(6_000)
        expect(purse.of(player(1)).gifts).toBe(gold)
      },
      closed: async (gold) => expect(await savedAnn(memory)).toMatchObject({ gifts: gold - 1 }),
    }
  },
  outbox: ({ asked }) => {
    const named = (name) => asked.filter((request) => request.name === name).map(({ text }) => JSON.parse(text))
    const added = () => [...named('save'), ...named('addEffects')].flatMap(({ effects = [] }) => effects)
    return {
      works: () => expect(added()).toEqual([]),
      // The ranked result is an effect.
      closed: () => expect(named('settleEffects').flatMap(({ done }) => done)).toEqual([{ id: added()[0].id }]),
    }
  },
  ranked: ({ core, player, asked }) => ({
    works: () => expect([core().forRules.ranked.state, player(1).team, player(2).team]).toEqual(['playing', 1, 2]),
    closed: () => expect(asked.filter(({ name }) => name === 'rate')).toHaveLength(1),
  }),
  recording: ({ recordings }) => {
    const lastGold = ({ chunks, isEnded }) => {
      const bytes = new Uint8Array(Buffer.concat(chunks))
      const check = new JournalVerifier(openJournal(bytes, game, { allowTruncated: !isEnded }))
      while (check.step());
      return goldIn(check.replay.world.byName)
    }
    return {
      works: (gold) => expect(lastGold(recordings.at(-1))).toBe(gold),
      // The second shard has died.
      closed(gold) {
        expect([recordings.map(({ isEnded }) => isEnded), lastGold(recordings[2])]).toEqual([[true, false, true], gold])
      },
    }
  },
  saves: ({ cluster, core, asked }) => {
    const isSaved = (gold) =>
      expect(asked.findLast(({ text }) => /gold\W+[1-9]/.test(text)).text).toMatch(new RegExp(`gold\\W+${gold}`))
    return { works: (gold) => cluster.until(core().forRules.save()).then(() => isSaved(gold)), closed: isSaved }
  },
  spectators: async ({ cluster }) => {
    const spectator = await cluster.watch(500)
    return {
      works: (gold) => expect(goldIn(spectator.debug.server)).toBe(gold),
      closed: (gold) => expect([spectator.open, goldIn(spectator.debug.server)]).toEqual([false, gold]),
    }
  },
  'waiting-room': ({ cluster, core, bob, player }) => ({
    async works(gold) {
      core().forRules.call(() => player(1).setAttributes({ isReady: true }))
      bob.send('ready', { on: true })
      await cluster.run(500)
      expect([core().forRules.attributes.games, player(1).attributes.isHost]).toEqual([gold, true])
    },
    closed: (gold) => expect(bob.attributes.games).toBe(gold - 1),
  }),
  watch: ({ core, bob, player }) => {
    let shown = []
    bob.onFrame((view, { watching }) => {
      shown = [watching?.seat, goldIn(view)]
    })
    core().forRules.call(() => player(2).watch(player(1)))
    return {
      works: (gold) => expect([player(2).watching, shown]).toEqual([1, [1, gold]]),
      // The screen stays on the watched player, and the client still gets the last snapshot.
      closed: (gold) => expect([bob.open, shown[0], goldIn(bob.debug.server)]).toEqual([false, 1, gold]),
    }
  },
  worlds: ({ cluster, core, asked }) => {
    function isSaved(gold) {
      const rows = asked.filter(({ name }) => name === 'save').flatMap(({ text }) => JSON.parse(text).rows)
      const { content } = rows.findLast(({ key, content }) => key === 'room:all:main' && content)
      expect(readWorld({ game, rules }, content).match.sim.world.byName.sign.at(0).gold).toBe(gold)
    }
    return { works: (gold) => cluster.until(core().forRules.save()).then(() => isSaved(gold)), closed: isSaved }
  },
}

it('each feature of a room has a case here', () => {
  const folder = new URL('../../server/src/features', import.meta.url)
  expect(Object.keys(FEATURES)).toEqual(readdirSync(folder).filter((name) => !name.includes('.')))
})

it('all features work after the room was idle, has migrated and has failed over, and end with it', {
  tags: ['long'],
}, async () => {
  const match = await openMatch()
  const { cluster, core } = match
  // The world's save comes first.
  await cluster.run(WORLD_SAVE_AFTER_MS + 8_000)
  expect(core().lifecycle.idle).toMatchObject({ isOn: true, awakeBecause: '' })
  const cases = []
  for (const use of Object.values(FEATURES)) cases.push(await use(match))
  let gold = 0
  function earn() {
    const room = core().forRules
    room.call(() => (room.world.sign.at(0).gold = ++room.world.hero.ownedBy(1).gold))
    expect(goldIn(room.world)).toBe(++gold)
  }
  const allWork = async () => {
    earn()
    await cluster.run(2_000)
    for (const { works } of cases) await works(gold)
    expect(core().lifecycle.idle.isOn).toBe(false)
  }
  await allWork()

  await cluster.move()
  expect(cluster.owner).toBe(cluster.shard(1))
  await allWork()

  cluster.kill(cluster.owner)
  await cluster.run(8_000)
  await allWork()

  earn()
  core().forRules.call(() => {
    core().forRules.rate([1, 2])
    core().forRules.close()
  })
  await cluster.run(2_000)
  for (const { closed } of cases) await closed(gold)
})
