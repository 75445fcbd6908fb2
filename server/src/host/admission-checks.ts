/** Finds out who a client is, where its room runs, and when its turn has come. That may take time, and gives no seat. */

import { NetError } from '@tickmesh/shared'
import type { HelloMessage, LobbyHello } from '@tickmesh/shared/internal'
import { versionText } from '@tickmesh/shared/internal'
import { makeTickets } from '#tickets'
import type { AdmissionGrant } from '../connections/admission-grant.ts'
import { isRefusal } from '../connections/authentication.ts'
import type { Limits } from '../connections/limits.ts'
import type { PerIpLimits } from '../connections/per-ip-limits.ts'
import type { Ticket, Tickets, TicketsOptions } from '../connections/tickets.ts'
import type { Log } from '../log/log-line.ts'
import { accountOf } from '../store/account.ts'
import type { Bans } from './bans.ts'
import { ClientAuthenticator, guestIdOf } from './client-authenticator.ts'
import { DEFAULT_ROOM } from './default-room.ts'
import type { HibernatedRooms } from './hibernated-rooms.ts'
import type { HostOptions, TicketSettings } from './host-options.ts'
import type { JoinQueue } from './join-queue.ts'
import { PendingAuthChecks } from './pending-auth-checks.ts'
import { isHere, mayCreate, RoomRouting } from './room-routing.ts'
import type { RoomRunner } from './room-runner.ts'
import type { SeatReservations } from './seat-reservations.ts'
import { withPass } from './travel-seat-reservations.ts'

export interface CheckParts {
  readonly runner: Pick<RoomRunner, 'roomNamed' | 'refuseIfStopping' | 'formerFeeds'>
  readonly reservations: Pick<SeatReservations, 'release'>
  /** Counts a new room of an address, or throws if it has too many. Returns a function that takes this back. */
  countRoom(budget: PerIpLimits | undefined): () => void
}

export interface CheckOptions extends Omit<HostOptions, 'spectators'> {
  readonly wallMs: () => number
  readonly sleeping: HibernatedRooms
  readonly joinQueue: JoinQueue
  readonly bans: Bans
  readonly entropy: () => number
  readonly log: Log
}

const NOTHING_TO_CHECK: AdmissionGrant = {}

export class AdmissionChecks {
  /** All checks of clients, also those that wait in line. */
  private readonly checks = new PendingAuthChecks()
  /** Only the checks that ask who a client is. */
  private readonly identityChecks = new PendingAuthChecks()
  private readonly parts: CheckParts
  private readonly limits: Limits
  private readonly options: CheckOptions
  private readonly tickets: Tickets | undefined
  /** Finds the shard that runs a room. Undefined on a server that is not part of a cluster. */
  private readonly routing: RoomRouting | undefined
  readonly who: ClientAuthenticator

  constructor(parts: CheckParts, limits: Limits, options: CheckOptions) {
    const { bans, tickets, wallMs, directory, lobby } = options
    this.parts = parts
    this.limits = limits
    this.options = options
    this.who = new ClientAuthenticator(bans, limits, options)
    if (directory !== undefined)
      this.routing = new RoomRouting(directory, (...asked) => this.identify(...asked), lobby !== undefined)
    if (tickets !== undefined) this.tickets = makeTickets(ticketsOf(tickets, wallMs))
  }

  /**
   * Finds out who a client is, and whether another shard runs its room. The client gets the message of a NetError.
   * `signal` returns a signal that aborts when the client disconnects.
   */
  check(
    hello: HelloMessage,
    address: string,
    signal: () => AbortSignal,
    budget?: PerIpLimits,
  ): AdmissionGrant | Promise<AdmissionGrant> {
    const { routing } = this
    this.options.bans.refuse(address)
    const isHereStill = this.parts.runner.formerFeeds.find(hello) !== undefined
    const lookup = isHereStill ? undefined : routing?.look(hello, signal)
    if (routing !== undefined && lookup !== undefined && !isHere(lookup)) {
      const turn = (grant: AdmissionGrant | undefined) => this.waitInJoinQueue(hello, signal, grant)
      const asker = { address, signal, turn, opensElsewhere: () => this.options.joinQueue.opensElsewhere }
      const found = (): Promise<AdmissionGrant> =>
        routing.find(hello, lookup, asker, () => this.parts.countRoom(budget))
      const askedMs = this.options.timer.nowMs()
      // Returning players do not count as pending: when a shard dies, all of them return at once.
      if (hello.resume !== undefined) return found().then((grant) => ({ askedMs, ...grant }))
      this.refuseIfBusy()
      return this.checks.follow(signal(), found())
    }
    if (hello.resume === undefined) this.parts.runner.refuseIfStopping(!isHereStill)
    const isSlow = hello.resume === undefined && (hello.ticket !== undefined || this.who.isNeeded)
    if (isSlow) this.refuseIfBusy()
    const identified = isHereStill
      ? this.checkIdentity(hello, address, signal)
      : this.queueAndIdentify(hello, address, signal)
    return identified instanceof Promise ? this.checks.follow(signal(), identified) : identified
  }

  checkVisitor(
    hello: LobbyHello,
    address: string,
    signal: () => AbortSignal,
  ): AdmissionGrant | Promise<AdmissionGrant> {
    this.parts.runner.refuseIfStopping(true)
    this.options.bans.refuse(address)
    if (!this.who.isNeeded) return NOTHING_TO_CHECK
    this.refuseIfBusy()
    const request = { auth: hello.auth, room: '', options: undefined, address, spectate: false }
    return this.checks.follow(signal(), this.runIdentityCheck(hello, request, signal()))
  }

  /** The turn comes first, so that a refusal costs no authentication. But a ticket may say that no turn is needed. */
  private queueAndIdentify(
    hello: HelloMessage,
    address: string,
    signal: () => AbortSignal,
  ): AdmissionGrant | Promise<AdmissionGrant> {
    const identify = () => this.identify(hello, address, signal)
    if (hello.ticket === undefined || hello.resume !== undefined)
      return this.waitInJoinQueue(hello, signal)?.then(identify) ?? identify()
    return Promise.resolve(identify()).then(
      (grant) => this.waitInJoinQueue(hello, signal, grant)?.then(() => grant) ?? grant,
    )
  }

  /** Players whose seat is kept or reserved are no newcomers, and need no turn. */
  private waitInJoinQueue(
    hello: HelloMessage,
    signal: () => AbortSignal,
    { ticket, identity }: AdmissionGrant = {},
  ): Promise<void> | undefined {
    if (hello.resume !== undefined) return undefined
    const room = () => this.parts.runner.roomNamed(hello.room ?? ticket?.room ?? DEFAULT_ROOM)
    const isReserved = (id: string) => room()?.seats.free.has(id) === true
    if (ticket !== undefined && isReserved(ticket.id)) return undefined
    if (room()?.seats.free.heldBy(accountOf(identity) ?? guestIdOf(hello)) !== undefined) return undefined
    if (room()?.ranked !== undefined && hello.spectate === undefined) return undefined
    const { travelId } = withPass(hello.options)
    // A client that looks for a free room tries many full ones, which must not use up the turns.
    if (travelId === undefined && hello.spectate === undefined && room()?.seats.free.freeForPeople() === 0)
      return void this.options.joinQueue.refuseIfAllFull()
    const isExpected = travelId === undefined ? undefined : () => isReserved(travelId)
    return this.options.joinQueue.turn({ signal: signal(), isExpected })
  }

  /** Finds out who a client is, and whether it wakes a persistent room. The caller counts the check as pending. */
  private identify(
    hello: HelloMessage,
    address: string,
    signal: () => AbortSignal,
  ): AdmissionGrant | Promise<AdmissionGrant> {
    const { saves, sleeping } = this.options
    const checked = this.checkIdentity(hello, address, signal)
    if (saves === undefined || hello.resume !== undefined || mayCreate(hello)) return checked
    return Promise.resolve(checked).then(async (grant) => {
      const id = hello.room ?? grant.ticket?.room ?? DEFAULT_ROOM
      const wakes = this.parts.runner.roomNamed(id) === undefined && (await sleeping.has(id, versionText(hello.schema)))
      return { ...grant, wakes }
    })
  }

  private checkIdentity(
    hello: HelloMessage,
    address: string,
    signal: () => AbortSignal,
  ): AdmissionGrant | Promise<AdmissionGrant> {
    const { tickets } = this.options
    // A returning player needs no check here: its resume token, which `admit` checks, says who it is.
    if (hello.resume !== undefined) return NOTHING_TO_CHECK
    const { auth, room = DEFAULT_ROOM, options, spectate } = hello
    const request = { auth, room, options: withPass(options).options, address, spectate: spectate !== undefined }
    const run = (ticket?: Ticket) => {
      const asked = { ...request, room: ticket?.room ?? room }
      const checked = this.runIdentityCheck(hello, asked, signal(), ticket)
      // A refused player holds no seat. Its ticket stays valid, for any seat that is free when it tries again.
      checked.catch((error: unknown) => {
        if (isRefusal(error)) this.parts.reservations.release(asked.room, [ticket?.id, withPass(options).travelId])
      })
      return checked
    }
    if (hello.ticket !== undefined) return this.checkTicket(hello.ticket, hello.room).then(run)
    if (tickets?.required === true) {
      throw new NetError(
        'UNAUTHENTICATED',
        'this server accepts only players with a ticket.',
        'Get a ticket, and join again.',
      )
    }
    return this.who.isNeeded ? run() : { room }
  }

  /** Many clients can get their turn at once, so the limit applies here again. */
  private runIdentityCheck(
    ...[shown, request, signal, ticket]: Parameters<ClientAuthenticator['run']>
  ): Promise<AdmissionGrant> {
    this.refuseIfBusy(this.identityChecks.count)
    return this.identityChecks.follow(signal, this.who.run(shown, request, signal, ticket))
  }

  get pending(): number {
    return this.checks.count
  }

  private refuseIfBusy(checking = this.pending - this.options.joinQueue.waiting): void {
    if (checking < this.limits.pendingAuthentications) return
    const problem = `the server is already checking ${checking} other players.`
    throw new NetError(
      'TOO_MANY_CONNECTIONS',
      problem,
      'Try again, or raise limits.pendingAuthentications of the server.',
    )
  }

  /** Rejects unless the ticket is valid, and for this room if one is named. It is not used up. */
  async checkTicket(token: string, room: string | undefined): Promise<Ticket> {
    if (this.tickets === undefined) {
      throw new NetError(
        'TICKET_INVALID',
        'this server accepts no tickets.',
        'Join without one, or set the server option "tickets".',
      )
    }
    const ticket = await this.tickets.verify(token)
    if (room !== undefined && room !== ticket.room) {
      throw new NetError(
        'TICKET_INVALID',
        `this ticket is for the room "${ticket.room}", not for "${room}".`,
        `Join "${ticket.room}", or get a ticket for "${room}".`,
      )
    }
    return ticket
  }
}

/** Reads the keys at each use, because a cluster replaces its keys while it runs. */
function ticketsOf(settings: TicketSettings, nowMs: () => number): TicketsOptions {
  return {
    audience: settings.audience,
    nowMs,
    get keys() {
      return settings.keys
    },
  }
}
