/** `lobby` with a list of regions. Only clients that pass such a list load this file. */
import { type CloseReason, type LobbyFilter, type LobbyParty, type LobbyPlace, NetError } from '@tickmesh/shared'
import { bareName, codeWithoutRegion, PARTY_CODE_LENGTH, pastedName, ROOM_CODE_LENGTH } from '@tickmesh/shared/internal'
import { Listeners, OneShotListeners } from '../api/listeners.ts'
import type { Regions } from '../api/regions-api.ts'
import type { Unsubscribe } from '../api/room.ts'
import type { GuestSecretStore } from '../platform/client-host.ts'
import type { ClientDependencies } from '../regions/injected-client-functions.ts'
import { realEnvironment } from '../regions/region-environment.ts'
import { type Region, spreadUrls } from '../regions/region-list.ts'
import { RegionPicker, type Target } from '../regions/region-picker.ts'
import type { JoinedLobby } from './joined-lobby.ts'
import type { CreateOptions, Lobby, LobbyOptions, MatchOptions, QueueOptions } from './lobby-api.ts'

type RegionLobbyClient = Pick<JoinedLobby, 'create' | 'quickMatch'> & Lobby
type Ask = (hall: RegionLobbyClient, hurries?: true) => Promise<LobbyPlace>

/** Opens the lobby of one server or cluster. */
type OpenLobby = (
  urls: readonly string[],
  options: LobbyOptions,
  keeper: GuestSecretStore,
) => Promise<RegionLobbyClient>

/** The lobby of one region. */
interface Visit {
  readonly region: Region
  readonly hall: RegionLobbyClient
}

interface RegionalParts {
  readonly regions: Regions
  readonly picker: RegionPicker
  readonly options: LobbyOptions
  visit(target: Target, options: LobbyOptions): Promise<Visit>
}

export async function lobbyInRegions(
  regions: Regions,
  options: LobbyOptions,
  openLobby: OpenLobby,
  client: ClientDependencies,
): Promise<Lobby> {
  const world = realEnvironment(client)
  const picker = new RegionPicker(regions, world)
  const keeper = client.keeperOf(world.host, picker.list.urls, options)
  const visit = async ({ region, url }: Target, asked: LobbyOptions): Promise<Visit> => ({
    region,
    hall: await openLobby(
      spreadUrls(region, () => world.host.random(), url),
      asked,
      keeper,
    ),
  })
  const { region: asked } = options
  const chosen = picker.list.chosen(asked)
  // The tab may have followed a party into another region.
  const last = picker.beforeReload('lobby', asked)
  const parts = { regions, picker, options, visit }
  const first = chosen === undefined ? visitNearest(parts, last) : visit({ region: last ?? chosen }, options)
  return new RegionalLobby(await first, parts)
}

async function visitNearest({ picker, options, visit }: RegionalParts, first: Region | undefined): Promise<Visit> {
  let nearest: Target | undefined
  const attempt = (target: Target): Promise<Visit> => {
    if (target.url === undefined) return visit(target, options)
    nearest ??= target
    return impatiently(visit, target, options)
  }
  try {
    return await picker.search({
      signal: options.signal,
      first,
      attempt,
      movesOn: (error) => picker.isUnavailable(error),
    })
  } catch (error) {
    if (nearest === undefined || !picker.isUnavailable(error)) throw error
    // All regions are stopping or full. As without regions, the client keeps trying for `timeoutMs`.
    return visit(nearest, options)
  }
}

/** Gives up when each URL of the region has refused once. */
async function impatiently(visit: RegionalParts['visit'], target: Target, options: LobbyOptions): Promise<Visit> {
  const stop = new AbortController()
  const abort = () => stop.abort()
  const refusals: NetError[] = []
  const onRetry = (error: NetError): void => {
    if (refusals.push(error) === target.region.urls.length) queueMicrotask(abort)
  }
  options.signal?.addEventListener('abort', abort)
  try {
    return await visit(target, { ...options, onRetry, signal: stop.signal })
  } catch (error) {
    throw stop.signal.aborted && !options.signal?.aborted ? refusals[refusals.length - 1] : error
  } finally {
    options.signal?.removeEventListener('abort', abort)
  }
}

/** Stands for the lobby of the player's current region. Asks other regions for seats, and moves there for a party. */
class RegionalLobby implements Lobby {
  readonly #parts: RegionalParts
  #now: Visit
  #filter: LobbyFilter
  readonly #channels = new Set<string>()
  /** Each adds one of the client's listeners to the current lobby. */
  readonly #subscriptions = new Set<() => void>()
  readonly #onMoved = new Listeners<[]>()
  readonly #onClose = new OneShotListeners<[CloseReason]>()
  /** Aborts at the end, and cancels connections to other regions. */
  readonly #ended = new AbortController()

  constructor(first: Visit, parts: RegionalParts) {
    this.#parts = parts
    this.#now = first
    this.#filter = parts.options.filter ?? {}
    this.#settle()
  }

  get region(): string {
    return this.#now.region.name
  }

  get you(): string {
    return this.#now.hall.you
  }

  get connected(): boolean {
    return this.#now.hall.connected
  }

  get outdated(): boolean {
    return this.#now.hall.outdated
  }

  get rooms(): Lobby['rooms'] {
    return this.#now.hall.rooms
  }

  get counts(): Lobby['counts'] {
    return this.#now.hall.counts
  }

  get present(): Lobby['present'] {
    return this.#now.hall.present
  }

  get party(): LobbyParty | undefined {
    return this.#now.hall.party
  }

  setFilter(filter: LobbyFilter): void {
    this.#now.hall.setFilter(filter)
    this.#filter = filter
  }

  create(options?: CreateOptions): Promise<LobbyPlace> {
    const ask: Ask = (hall, hurries) => hall.create(options, hurries)
    // A room of this name in another region would be another room.
    return options?.room === undefined ? this.#anywhere(ask) : this.#here(ask)
  }

  find(text: string): Promise<LobbyPlace> {
    return this.#find(text, 'find')
  }

  lookUp(text: string): Promise<LobbyPlace> {
    return this.#find(text, 'lookUp')
  }

  #find(text: string, how: 'find' | 'lookUp'): Promise<LobbyPlace> {
    if (typeof text !== 'string') return this.#here((hall) => hall[how](text))
    const name = this.#nameIn(text, ROOM_CODE_LENGTH)
    // A link names the region of an ordinary id before a dot.
    const [prefix, ...rest] = name.split('.')
    const named = rest.length > 0 ? this.#parts.picker.list.find(prefix?.toLowerCase()) : undefined
    const room = named === undefined ? name : rest.join('.')
    // An ordinary id can read like a code, as `eu-market` does.
    const isListed = this.rooms.some(({ id }) => id === room)
    const region = named ?? (isListed ? undefined : this.#otherRegionOf(room, ROOM_CODE_LENGTH))
    const ask = (hall: Lobby) => hall[how](room)
    if (region === undefined || region === this.#now.region) return this.#here(ask)
    return this.#parts.visit({ region }, this.#optionsAbroad()).then((visit) => this.#there(visit, ask))
  }

  /** `eu e4mesk` is one code, and no sentence, because it begins with the name of a region. */
  #nameIn(text: string, length: number): string {
    const whole = bareName(text)
    return this.#parts.picker.list.ofCode(whole, length) === undefined ? pastedName(text, length) : whole
  }

  quickMatch(options?: MatchOptions): Promise<LobbyPlace> {
    return this.#anywhere((hall, hurries) => hall.quickMatch(options, hurries))
  }

  queue(name: string, options?: QueueOptions): Promise<LobbyPlace> {
    return this.#here((hall) => hall.queue(name, options))
  }

  board: Lobby['board'] = (name, options) => this.#now.hall.board(name, options)

  createParty(): Promise<LobbyParty> {
    return this.#now.hall.createParty()
  }

  /** The player leaves the current region only when the other one has accepted the code. */
  async joinParty(text: string): Promise<LobbyParty> {
    const code = typeof text === 'string' ? this.#nameIn(text, PARTY_CODE_LENGTH) : text
    const region = this.#otherRegionOf(code, PARTY_CODE_LENGTH)
    // With a long region name, the whole code would exceed the protocol's limit.
    const bare =
      (typeof code === 'string' && codeWithoutRegion(region?.name ?? this.region, code, PARTY_CODE_LENGTH)) || code
    if (region === undefined) return this.#now.hall.joinParty(bare)
    const visit = await this.#parts.visit({ region }, this.#optionsAbroad())
    try {
      const party = await visit.hall.joinParty(bare)
      if (this.#ended.signal.aborted) throw new NetError('LEFT', 'this client left the lobby.', '')
      this.#moveTo(visit)
      return party
    } catch (error) {
      visit.hall.close()
      throw error
    }
  }

  leaveParty(): void {
    this.#now.hall.leaveParty()
  }

  say(channel: string, text: string): void {
    this.#now.hall.say(channel, text)
  }

  lines(channel: string): ReturnType<Lobby['lines']> {
    const lines = this.#now.hall.lines(channel)
    this.#channels.add(channel)
    return lines
  }

  onRooms: Lobby['onRooms'] = (listener) =>
    this.#follow(
      (hall) => hall.onRooms(listener),
      () => listener(this.rooms),
    )
  onPresent: Lobby['onPresent'] = (listener) =>
    this.#follow(
      (hall) => hall.onPresent(listener),
      () => listener(this.present),
    )
  onParty: Lobby['onParty'] = (listener) =>
    this.#follow(
      (hall) => hall.onParty(listener),
      () => listener(this.party),
    )
  onConnection: Lobby['onConnection'] = (listener) =>
    this.#follow(
      (hall) => hall.onConnection(listener),
      () => listener(this.connected),
    )
  onOutdated: Lobby['onOutdated'] = (listener) =>
    this.#follow(
      (hall) => hall.onOutdated(listener),
      () => listener(this.outdated),
    )
  onChat: Lobby['onChat'] = (listener) =>
    this.#follow(
      (hall) => hall.onChat(listener),
      () => {
        for (const channel of this.#channels) listener(channel, this.lines(channel))
      },
    )
  onChatRefused: Lobby['onChatRefused'] = (listener) => this.#follow((hall) => hall.onChatRefused(listener))
  onCalled: Lobby['onCalled'] = (listener) =>
    this.#follow((hall) => hall.onCalled((place) => listener(this.#marked(place, this.#now.region))))
  onClose: Lobby['onClose'] = (listener) => this.#onClose.add(listener)

  close(): void {
    this.#now.hall.close()
  }

  /** Adds a listener to the current lobby, and to each later one. `onMoved` tells it what the new lobby has. */
  #follow(add: (hall: Lobby) => Unsubscribe, onMoved = () => {}): Unsubscribe {
    let remove = add(this.#now.hall)
    const renew = (): void => {
      remove()
      remove = add(this.#now.hall)
    }
    this.#subscriptions.add(renew)
    const forget = this.#onMoved.add(onMoved)
    return () => {
      this.#subscriptions.delete(renew)
      forget()
      remove()
    }
  }

  #settle(): void {
    const { hall, region } = this.#now
    this.#parts.picker.keepForReload('lobby', this.#parts.options.region, region)
    hall.onClose((reason) => {
      if (hall !== this.#now.hall) return
      this.#ended.abort()
      this.#onClose.call(reason)
    })
  }

  #moveTo(visit: Visit): void {
    const before = this.#now.hall
    this.#now = visit
    this.#settle()
    for (const renew of this.#subscriptions) renew()
    before.close()
    for (const channel of this.#channels) visit.hall.lines(channel)
    this.#onMoved.call()
  }

  #otherRegionOf(typed: string, length: number): Region | undefined {
    const region = typeof typed === 'string' ? this.#parts.picker.list.ofCode(typed, length) : undefined
    return region === this.#now.region ? undefined : region
  }

  /** For another region's lobby. */
  #optionsAbroad(): LobbyOptions {
    const { onRetry: _onRetry, ...options } = this.#parts.options
    return { ...options, filter: this.#filter, signal: this.#ended.signal }
  }

  async #here(ask: Ask): Promise<LobbyPlace> {
    const { hall, region } = this.#now
    return this.#marked(await ask(hall), region)
  }

  async #there({ hall, region }: Visit, ask: Ask): Promise<LobbyPlace> {
    try {
      return this.#marked(await ask(hall), region)
    } finally {
      hall.close()
    }
  }

  /** Asks the next regions if this one is down or full. A party, and a player who chose this region, stay here. */
  async #anywhere(ask: Ask): Promise<LobbyPlace> {
    const { picker, options, visit } = this.#parts
    const { region } = this.#now
    const { signal } = this.#ended
    const stays = () => options.region !== undefined || this.party !== undefined || signal.aborted
    if (stays()) return this.#here(ask)
    const hurried: Ask = (hall) => ask(hall, true)
    const movesOn = (error: unknown) => picker.isUnavailable(error, 'ROOM_FULL')
    const attempt = async (target: Target) =>
      this.#there(await impatiently(visit, target, this.#optionsAbroad()), hurried)
    try {
      return await this.#here(hurried).catch((error: unknown) => {
        if (!movesOn(error) || stays()) throw error
        return picker.search({ signal, failed: { region, error }, attempt, movesOn })
      })
    } catch (error) {
      // No region had a seat at once. As without regions, the player waits for one here, unless that was tried already.
      if (error instanceof NetError && error.code === 'NOT_READY' && !error.retryAfterMs) return this.#here(ask)
      throw error
    }
  }

  /** Changes the place itself, because `join` finds the player's account by that object. */
  #marked(place: LobbyPlace, asked: Region): LobbyPlace {
    const { picker, regions } = this.#parts
    // After a reload, `quickMatch` returns the kept seat, which may be in another region.
    const { name } = picker.list.all.find(({ urls }) => urls.includes(place.lobby ?? place.url)) ?? asked
    return Object.assign(place, { region: name, regions })
  }
}
