/**
 * Finds the shard that runs the room a client wants to join, and creates the room if needed. A client whose room runs
 * elsewhere is redirected before it is authenticated, unless only its ticket names the room. A room is created only for
 * an authenticated client.
 */
import { NetError } from '@tickmesh/shared'
import { type EpochTriple, type HelloMessage, isStaleEpoch } from '@tickmesh/shared/internal'
import type { AdmissionGrant } from '../connections/admission-grant.ts'
import type { RoomDirectory, RoomLookupResult } from '../connections/room-directory.ts'
import { creationOptions } from '../room/api/creation-options.ts'
import { DEFAULT_ROOM, noRoom } from './default-room.ts'

export type IdentifyClient = (
  hello: HelloMessage,
  address: string,
  signal: () => AbortSignal,
) => AdmissionGrant | Promise<AdmissionGrant>

export interface RoutingClient {
  readonly address: string
  signal(): AbortSignal
  /** Waits until this shard has time for the client, or throws. `grant` is known only if the client has a ticket. */
  turn(grant: AdmissionGrant | undefined): Promise<void> | undefined
  /** True if this shard is full, and another shard would run a new room. */
  opensElsewhere(): boolean
}

type Look = RoomLookupResult | Promise<RoomLookupResult> | 'ticket'

interface Opening {
  askers: number
  isMade: boolean
  readonly takeBack: () => void
}

export class RoomRouting {
  private readonly directory: RoomDirectory
  private readonly checkWho: IdentifyClient
  private readonly hasLobby: boolean
  /** Many players may ask for the same new room at once. It counts once, for the address of the first one. */
  private readonly opening = new Map<string, Opening>()

  constructor(directory: RoomDirectory, checkWho: IdentifyClient, hasLobby: boolean) {
    this.directory = directory
    this.checkWho = checkWho
    this.hasLobby = hasLobby
  }

  /**
   * Starts to look up the client's room. Returns 'ticket' if only the client's ticket names the room: the ticket must
   * be verified first. Throws STALE_EPOCH if the client knows of a newer owner of the room than this shard.
   */
  look(hello: HelloMessage, signal: () => AbortSignal): Look {
    const room = roomOf(hello)
    if (room === undefined) return 'ticket'
    const found = this.directory.find(room, signal, hello.resume === undefined ? undefined : hello.epoch)
    // The caller may not await this promise. Without a handler, its rejection would end the process.
    if (found instanceof Promise) found.catch(() => {})
    else if (found.kind === 'here') refuseIfStale(hello, found.epoch)
    return found
  }

  /**
   * Completes a lookup that `look` started. `countRoom` counts a new room of the client's address, or throws. It
   * returns a function that takes this back.
   */
  async find(
    hello: HelloMessage,
    look: Look,
    who: RoutingClient,
    countRoom: () => () => void,
  ): Promise<AdmissionGrant> {
    const { address, signal } = who
    let grant: AdmissionGrant | undefined
    let room = roomOf(hello) ?? DEFAULT_ROOM
    if (look === 'ticket') {
      grant = await this.checkWho(hello, address, signal)
      room = grant.ticket?.room ?? DEFAULT_ROOM
    }
    let found = await (look === 'ticket' ? this.directory.find(room, signal) : look)
    if (found.kind === 'lost' && hello.resume !== undefined) throw lost(room)
    // A client takes its turn before it costs a room. If the room will run elsewhere, the client takes its turn on that
    // shard.
    const isPassing = found.kind !== 'here' && who.opensElsewhere()
    if (found.kind !== 'there') {
      if (hello.ticket !== undefined) grant ??= await this.checkWho(hello, address, signal)
      const turn = isPassing ? undefined : who.turn(grant)
      if (turn !== undefined) await turn
      grant ??= await this.checkWho(hello, address, signal)
    }
    if ((found.kind === 'none' || found.kind === 'lost') && (mayCreate(hello) || grant?.wakes === true)) {
      found = await this.create(hello, room, signal, grant?.ticket === undefined ? countRoom : () => () => {})
    }
    if (found.kind === 'there') {
      refuseIfStale(hello, found.place.epoch)
      return { elsewhere: found.place }
    }
    if (found.kind === 'lost') throw lost(room)
    // A returning player gets a more exact error later, when its resume token is checked.
    if (found.kind === 'none' && hello.resume === undefined) throw noRoom(room)
    if (found.kind === 'here') refuseIfStale(hello, found.epoch)
    if (isPassing) await who.turn(grant)
    return grant ?? {}
  }

  private async create(
    hello: HelloMessage,
    room: string,
    signal: () => AbortSignal,
    countRoom: () => () => void,
  ): Promise<RoomLookupResult> {
    const opening = this.opening.get(room) ?? { askers: 0, isMade: false, takeBack: countRoom() }
    this.opening.set(room, opening)
    opening.askers++
    try {
      const attributes = this.hasLobby ? creationOptions(hello.created) : undefined
      const found = await this.directory.create(room, signal, attributes, hello.schema, hello.build)
      opening.isMade ||= found.kind === 'here' || found.kind === 'there'
      return found
    } finally {
      const isOver = --opening.askers === 0
      if ((isOver || opening.isMade) && this.opening.get(room) === opening) this.opening.delete(room)
      if (isOver && !opening.isMade) opening.takeBack()
    }
  }
}

/** Whether it is already known that the room runs on this shard. */
export function isHere(look: Look): boolean {
  return look !== 'ticket' && !(look instanceof Promise) && look.kind === 'here'
}

/** The room that the hello names. Undefined if the room is named only in the ticket. */
export function roomOf({ room, ticket, resume }: HelloMessage): string | undefined {
  return room ?? (ticket !== undefined && resume === undefined ? undefined : DEFAULT_ROOM)
}

/** Spectators and returning players never create a room. */
export function mayCreate({ create, resume, spectate }: HelloMessage): boolean {
  return create !== false && resume === undefined && spectate === undefined
}

function lost(room: string): NetError {
  const problem = `the room "${room}" was lost when the shard that ran it died.`
  return new NetError('ROOM_LOST', problem, 'Join another room, or create this one again.')
}

function refuseIfStale(hello: HelloMessage, epoch: EpochTriple): void {
  if (!isStaleEpoch(epoch, hello.epoch)) return
  const problem = 'another shard has taken over this room, and this shard does not know yet which one.'
  throw new NetError('STALE_EPOCH', problem, 'Try again in a second.')
}
