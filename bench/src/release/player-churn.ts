/** Players who come to the game alone or with friends, play a few matches, and go. Others then take their place. */
import { setTimeout as wait } from 'node:timers/promises'
import { type LobbyPlace, SeededRandom } from '@tickmesh/shared'
import { playTurn, type TurnRecord } from './play-session.ts'
import type { ReleasedCluster } from './released-cluster.ts'
import { type OpenPage, Tab } from './tab.ts'

/** The sizes of the groups, in turn. Half of the players are in parties. */
const GROUPS = [2, 1, 1, 3, 1, 1, 1]
const MAX_MATCHES = 3
/** The share of visits that end before their last match does. */
const LEAVING_SHARE = 0.3
const MAX_PAUSE_MS = 1_000
/** A member who is not called to the leader's match within this time gives up. */
const CALL_MS = 25_000

export interface PartyRecord {
  readonly endedMs: number
  /** Whether all members played in the same room. */
  readonly isWhole: boolean
}

export class PlayerChurn {
  readonly turns: TurnRecord[] = []
  /** One for each match that a party asked for. */
  readonly parties: PartyRecord[] = []
  readonly #cluster: ReleasedCluster
  readonly #matchMs: number
  readonly #groups: Promise<void>[] = []
  #isEnding = false

  constructor(cluster: ReleasedCluster, players: number, matchMs: number) {
    this.#cluster = cluster
    this.#matchMs = matchMs
    for (let left = players, at = 0; left > 0; at++) {
      const size = Math.min(left, GROUPS[at % GROUPS.length] ?? 1)
      left -= size
      this.#groups.push(this.#keepComing(size, new SeededRandom(at + 1)))
    }
  }

  /** Resolves when all players have finished their present match. */
  async end(): Promise<void> {
    this.#isEnding = true
    await Promise.all(this.#groups)
  }

  async #keepComing(size: number, random: SeededRandom): Promise<void> {
    await wait(random.next() * this.#matchMs)
    while (!this.#isEnding) {
      const tabs = Array.from({ length: size }, () => new Tab(this.#cluster))
      await this.#visit(tabs, random)
      for (const tab of tabs) tab.close()
      await wait(random.next() * MAX_PAUSE_MS)
    }
  }

  async #visit(tabs: readonly Tab[], random: SeededRandom): Promise<void> {
    const matches = random.int(1, MAX_MATCHES)
    const lastStayMs = random.next() < LEAVING_SHARE ? (random.next() * this.#matchMs) / 2 : Number.POSITIVE_INFINITY
    const isParty = tabs.length > 1
    for (let match = 1; match <= matches && !this.#isEnding; match++) {
      const stayMs = match === matches ? lastStayMs : Number.POSITIVE_INFINITY
      const formed = isParty && match === 1 ? formParty(tabs) : Promise.resolve()
      const quickMatch = ({ lobby }: OpenPage) => lobby.quickMatch()
      const records = await Promise.all(
        tabs.map((tab, at) =>
          playTurn(tab, { random, stayMs, formed, findPlace: at === 0 ? quickMatch : waitForCall }),
        ),
      )
      this.turns.push(...records)
      const isWhole = records.every(({ room }) => room !== '' && room === records[0]?.room)
      if (isParty) this.parties.push({ endedMs: performance.now(), isWhole })
      if (!isWhole || records.some(({ failure }) => failure !== undefined)) return
    }
  }
}

async function formParty([leader, ...friends]: readonly Tab[]): Promise<void> {
  const party = await leader?.use(async ({ lobby }) => lobby.party ?? (await lobby.createParty()))
  const code = party?.code ?? ''
  await Promise.all(friends.map((tab) => tab.use(async ({ lobby }) => lobby.party ?? (await lobby.joinParty(code)))))
}

/** Members get into a match only by their leader's call. So a party whose members meet in a room is still whole. */
async function waitForCall(open: OpenPage): Promise<LobbyPlace> {
  if (open.called === undefined)
    await new Promise<void>((resolve) => {
      open.onCalled = resolve
      open.page.host.at(performance.now() + CALL_MS, resolve)
    })
  const { called } = open
  open.called = undefined
  if (called === undefined) throw new Error('the member of a party was not called to a match.')
  return called
}
