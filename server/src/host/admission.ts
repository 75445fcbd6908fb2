/**
 * Lets a checked client into its room. `admit` gives the seat synchronously, so that a room never exceeds its capacity. It
 * admits a newcomer only to the room that `AdmissionChecks` has named in its grant, so no way into a room can skip the check.
 */

import { NetError } from '@tickmesh/shared'
import type { CompiledGame, HelloMessage, Link } from '@tickmesh/shared/internal'
import { isMessageOnly, NEW_LEVEL, packedLevelOf, versionText } from '@tickmesh/shared/internal'
import { hashOf } from '#secret-hash'
import { MAX_TICKET_MS, signTicket } from '#tickets'
import type { AdmissionGrant } from '../connections/admission-grant.ts'
import type { Limits } from '../connections/limits.ts'
import { DisconnectedPlayerIpSlot, type PerIpLimits } from '../connections/per-ip-limits.ts'
import type { TicketToSign } from '../connections/tickets.ts'
import { UsedTickets } from '../connections/used-tickets.ts'
import type { ServerRoom } from '../features/server-room.ts'
import type { SpectatorFeed } from '../features/spectators/spectator-feed.ts'
import { checkDelay, type SpectatorLimits } from '../features/spectators/spectator-limits.ts'
import { creationOptions } from '../room/api/creation-options.ts'
import { quietBeatMs } from '../room/connection/heartbeats.ts'
import { LevelSender } from '../room/connection/level-sender.ts'
import { packToClient } from '../room/connection/player-connection.ts'
import { personOf } from '../room/players/joiner.ts'
import type { ServerPlayer } from '../room/players/player.ts'
import type { Newcomer } from '../room/players/resume-token.ts'
import type { Participant } from '../room/seats/connection-handler-api.ts'
import { findOwnSeat, findPaidSeat } from '../room/seats/own-seat.ts'
import { PlayerMessageHandler } from '../room/seats/player-message-handler.ts'
import type { TokenMaker } from '../room/seats/replicated-player-sessions.ts'
import { resumeJoin } from '../room/seats/resume-join.ts'
import { noSeat } from '../room/seats/seat-allocator.ts'
import { switchTransport } from '../room/seats/switch-transport.ts'
import { accountOf } from '../store/account.ts'
import { AdmissionChecks, type CheckOptions } from './admission-checks.ts'
import type { Bans } from './bans.ts'
import { awaitedBots, takeSeatOfBot } from './bot-seats.ts'
import { DEFAULT_ROOM, noRoom } from './default-room.ts'
import { refuseOtherGame } from './hosted-games.ts'
import type { JoinQueue } from './join-queue.ts'
import { asResumeSecret, JoinSecrets } from './join-secrets.ts'
import type { PreMigrationConnection, PreMigrationConnections } from './pre-migration-connections.ts'
import { type Place, ResumeTokens, refuseDuplicateReconnect } from './resume-tokens.ts'
import type { RoomRunner } from './room-runner.ts'
import { SeatReservations } from './seat-reservations.ts'
import { isInBurst, TransportSwitchDelay } from './transport-switch-delay.ts'
import { withPass } from './travel-seat-reservations.ts'

/** What admission uses of the rooms of this process. */
type Rooms = Pick<
  RoomRunner,
  'roomNamed' | 'openRoom' | 'refuseIfStopping' | 'lease' | 'unfinished' | 'formerFeeds' | 'recovery'
>

/** The options of the host, with defaults, and with checked limits for spectators. */
export interface AdmissionOptions extends CheckOptions {
  readonly preMigration: PreMigrationConnections
  readonly spectators: SpectatorLimits | undefined
}

/** Tickets expire after 300 s at most, so this is enough for 300 joins per second. */
const MAX_USED_TICKETS = 100_000

export class Admission {
  readonly resumeTokens: ResumeTokens
  readonly joinSecrets = new JoinSecrets()
  readonly reservations: SeatReservations
  readonly bans: Bans
  readonly joinQueue: JoinQueue
  readonly checks: AdmissionChecks
  private readonly runner: Rooms
  private readonly limits: Limits
  private readonly options: AdmissionOptions
  private readonly usedTickets = new UsedTickets(MAX_USED_TICKETS)

  constructor(runner: Rooms, limits: Limits, options: AdmissionOptions) {
    this.runner = runner
    this.limits = limits
    this.options = options
    this.resumeTokens = new ResumeTokens(options.entropy)
    this.bans = options.bans
    this.joinQueue = options.joinQueue
    const { tickets, wallMs } = options
    const open = (id: string, version?: string, isForTravel = false) => this.roomToReserveIn(id, version, isForTravel)
    const sign = tickets && ((ticket: TicketToSign) => signTicket(ticket, tickets, wallMs()))
    this.reservations = new SeatReservations({ open, rooms: runner, sign }, options)
    const countRoom = (budget: PerIpLimits | undefined) => this.countRoom(budget)
    this.checks = new AdmissionChecks({ runner, reservations: this.reservations, countRoom }, limits, options)
  }

  /** Lets a client into its room, as a new player, a returning player or a spectator, or throws a NetError. */
  admit(hello: HelloMessage, link: Link, grant: AdmissionGrant, budget?: PerIpLimits): Participant {
    const former = this.runner.formerFeeds.find(hello)
    if (former !== undefined || hello.resume === undefined) refuseIfUnchecked(hello, grant)
    if (former !== undefined) return this.addSpectator(former, link, hello, grant)
    this.runner.refuseIfStopping(hello.resume === undefined)
    this.runner.lease.refuseIfFrozen()
    if (hello.resume !== undefined) return this.resume(hello, hello.resume, link, grant, budget)
    const { ticket, identity } = grant
    if (ticket === undefined) return this.place(hello, link, grant, budget)
    const room = hello.spectate === undefined ? this.roomOf(hello, grant) : undefined
    const paid = room && findPaidSeat(room.seats, ticket.id, identity)
    if (room !== undefined && paid !== undefined) return this.returnToSeat(room, paid, hello, link, grant, budget)
    this.usedTickets.use(ticket.id, ticket.expiresMs, this.options.wallMs())
    try {
      return this.place(hello, link, grant)
    } catch (error) {
      this.usedTickets.giveBack(ticket.id)
      throw error
    }
  }

  /** The room that a new client asks for, if it runs here. */
  roomOf(hello: HelloMessage, { ticket }: AdmissionGrant): ServerRoom | undefined {
    return this.runner.roomNamed(hello.room ?? ticket?.room ?? DEFAULT_ROOM)
  }

  private resume(
    hello: HelloMessage,
    secret: string,
    link: Link,
    grant: AdmissionGrant,
    budget?: PerIpLimits,
  ): Participant {
    this.resumeTokens.refuseIfBarred(secret, this.options.timer.nowMs())
    this.resumeTokens.refuseIfSuspended(secret)
    if (!this.resumeTokens.knowsPlayerOf(secret)) {
      this.options.keeper?.refuseIfEnded(hello)
      if (this.runner.roomNamed(hello.room ?? DEFAULT_ROOM)?.lifecycle.hasResumed !== true)
        this.resumeTokens.refuseIfLost(secret)
    }
    const place = this.resumeTokens.find(secret, hello, this.options.timer.nowMs())
    const { room, player, claim } = place
    refuseOtherGame(hello.game, room.id, room.match.game.id)
    this.bans.refuse(player.who.identity)
    this.runner.recovery?.refuseIfHeld(room, hello, false)
    refuseOldLevel(hello, room)
    room.notifier.changes.views?.refuseIfFailing(player)
    // A player who is still joining gets no welcome yet, in whatever form its client shows the join secret.
    if (hello.joinSecret !== undefined || !player.seated) return this.resumeJoin(place, hello, link, budget)
    // A hello can wait for seconds until its room is here. The client may have given it up, and come back another way.
    const { askedMs = this.options.timer.nowMs() } = grant
    if (askedMs < (place.resumedMs ?? askedMs) && player.connection.isOpen)
      throw new NetError('NOT_READY', 'this player has come back over a newer connection.', 'Use that one.')
    const isInAdvance = hello.prepare === true || hello.switches === true
    if (this.options.directory !== undefined && !isInAdvance)
      refuseDuplicateReconnect(place, secret, this.options.timer.nowMs())
    const isSwitch = hello.switches === true && !player.connection.isEnding
    if (isSwitch && isInBurst(player, hello.heard)) throw new TransportSwitchDelay(player, this.options.timer)
    place.resumedMs = askedMs
    player.connection.client = this.clientOf(hello, room.match.game)
    try {
      if (isSwitch) switchTransport(room, player, link, hello.heard)
      else room.seats.resume(player, link, hello.heard, hello.prepare === true ? 'early' : 'back')
      claim.returned(budget, this.options.timer.nowMs())
    } catch (error) {
      // Free the seat here: no connection belongs to it now, so no later disconnect would free it.
      room.seats.leave(player, {
        code: 'INTERNAL',
        message: 'An internal error stopped the player from coming back. Join again as a new player.',
      })
      throw error
    }
    return new PlayerMessageHandler(room.parts, player, room.id, isInAdvance)
  }

  /** Gives a new join the seat that its person has. The client that had the seat before loses it for good. */
  private returnToSeat(
    room: ServerRoom,
    player: ServerPlayer,
    hello: HelloMessage,
    link: Link,
    grant: AdmissionGrant,
    budget?: PerIpLimits,
  ): Participant {
    refuseOtherGame(hello.game, room.id, room.match.game.id)
    this.runner.recovery?.refuseIfHeld(room, hello, false)
    room.notifier.changes.views?.refuseIfFailing(player)
    const place = this.resumeTokens.passOn(player, hello)
    place.guest = grant.guest
    // A seat that was reserved for this join is not needed, unless it is the player's own.
    const reserved = [grant.ticket?.id, withPass(hello.options).travelId]
    this.reservations.release(
      room.id,
      reserved.filter((id) => id !== player.reservation?.ticketId),
    )
    return this.resumeJoin(place, hello, link, budget, grant)
  }

  /** Gives the retry of a join the seat of its earlier hello. */
  private resumeJoin(
    place: Place,
    hello: HelloMessage,
    link: Link,
    budget?: PerIpLimits,
    grant?: AdmissionGrant,
  ): Participant {
    const { room, player, claim, guest } = place
    place.repeats = hello.repeats ?? 0
    // With a grant, the admission check has already handled the client's guest secret.
    if (guest !== undefined && grant === undefined) link.send('reliable', packToClient({ t: 'guest', secret: guest }))
    const kept = grant === undefined ? player.connection.client.guest : grant.localGuest?.secret
    player.connection.client = this.clientOf(hello, room.match.game, kept)
    resumeJoin(room.seats, player, link)
    claim.returned(budget, this.options.timer.nowMs())
    return new PlayerMessageHandler(room.parts, player, room.id, false)
  }

  /** Lets a new client continue as a player of a resumed match. */
  private takeOver(room: ServerRoom, player: ServerPlayer, hello: HelloMessage, link: Link): Participant {
    room.notifier.changes.views?.refuseIfFailing(player)
    player.connection.client = this.clientOf(hello, room.match.game)
    room.seats.resume(player, link)
    return new PlayerMessageHandler(room.parts, player, room.id, false)
  }

  /** Gives a new player a seat, or lets a spectator in. With a ticket, no limits of its address (`budget`) apply. */
  private place(hello: HelloMessage, link: Link, grant: AdmissionGrant, budget?: PerIpLimits): Participant {
    const takeOver = (room: ServerRoom, player: ServerPlayer) => this.takeOver(room, player, hello, link)
    const inReplay = grant.isBot === true ? undefined : this.options.crashReplay?.admit(hello, takeOver)
    if (inReplay !== undefined) return inReplay
    const id = hello.room ?? grant.ticket?.room ?? DEFAULT_ROOM
    refuseOtherGame(hello.game, id, this.runner.roomNamed(id)?.match.game.id ?? hello.game)
    const running = this.runner.roomNamed(id)
    const person = { identity: grant.identity, guestId: grant.localGuest?.id }
    running?.kicks.refuse(personOf(person))
    const own = running && hello.spectate === undefined ? findOwnSeat(running.seats, person) : undefined
    if (running !== undefined && own !== undefined && !running.closePolicy.endsAtOnce)
      return this.returnToSeat(running, own, hello, link, grant, budget)
    this.refuseIfStopped(running, hello, grant)
    if (grant.wakes === true && this.options.directory === undefined && this.runner.roomNamed(id) === undefined)
      this.open(id, hello, budget)
    if (hello.spectate !== undefined) return this.placeSpectator(id, link, hello, grant)
    const known = this.runner.roomNamed(id)
    const isBot = grant.isBot === true
    if (known === undefined && (hello.create === false || isBot)) throw noRoom(id)
    refuseIfTooMany(budget)
    // In a cluster, clients get here only if the room runs on this shard. So it has just ended or moved.
    if (known === undefined && this.options.directory !== undefined) throw this.roomGone(id)
    const room = known ?? this.open(id, hello, budget)
    const awaited = isBot ? awaitedBots(room.seats).find(({ who }) => who.botIndex === grant.botIndex) : undefined
    if (awaited !== undefined) return takeOver(room, awaited)
    room.ranked?.refuseStranger(grant.identity)
    if (!isBot) room.saves?.characters?.checkAccount(grant.identity)
    const claim = new DisconnectedPlayerIpSlot(budget)
    const newcomer = this.newcomer(hello, grant, claim)
    const { seats } = room
    let player = seats.admit(link, newcomer)
    if (player === undefined && !isBot && takeSeatOfBot(seats, [grant.identity])) player = seats.admit(link, newcomer)
    if (player === undefined) {
      newcomer.pass?.gone(false)
      throw noSeat(id, room.match)
    }
    player.connection.client = this.clientOf(hello, room.match.game, grant.localGuest?.secret)
    this.resumeTokens.placed(player.id, { room, player, claim, repeats: hello.repeats ?? 0, guest: grant.guest })
    return new PlayerMessageHandler(room.parts, player, room.id, false)
  }

  /** A room that is paused, suspended or about to end takes no newcomers. */
  private refuseIfStopped(room: ServerRoom | undefined, hello: HelloMessage, { isBot = false }: AdmissionGrant): void {
    if (room === undefined) return
    room.lifecycle.pause?.refuseNewcomer()
    this.runner.recovery?.refuseIfHeld(room, hello, isBot)
    if (room.closePolicy.endsAtOnce)
      throw new NetError(
        'NOT_READY',
        `the last match in the room "${room.id}" is just ending.`,
        'Try again in a second.',
      )
  }

  private clientOf(hello: HelloMessage, game: CompiledGame, guest?: string) {
    const { script } = hello
    const isDirectBot = hello.direct === true
    return {
      isDirectBot,
      guest,
      resendsInputs: !isDirectBot,
      hasOtherPage: script !== undefined && this.options.handleRequest?.hasFile?.(script) === false,
      takesWatch: hello.takesWatch === true,
      beatMs: hello.takesQuiet === true && isMessageOnly(game) ? quietBeatMs(this.limits.idleMs) : undefined,
      lacksWebRtc: this.options.lacksWebRtc === true,
      batchTicks: 1,
      hasReserve: false,
      level: game.level && new LevelSender(hello.level),
    }
  }

  /** Creates the room if needed, but not on a shard of a cluster. */
  private roomToReserveIn(id: string, version: string | undefined, isForTravel: boolean): ServerRoom {
    const known = this.runner.roomNamed(id)
    if (known === undefined && this.options.directory !== undefined) throw this.roomGone(id)
    // Travellers have left their match already, so their room may use the memory that is kept for matches.
    return known ?? this.runner.openRoom(id, { version }, isForTravel ? 'match' : 'room')
  }

  private roomGone(id: string): NetError {
    this.runner.unfinished.makeWay(id)
    const problem = `the room "${id}" does not run on this shard at the moment.`
    return new NetError('NOT_READY', problem, 'It may have ended or moved. Try again in a second.')
  }

  private open(id: string, hello: HelloMessage, budget: PerIpLimits | undefined): ServerRoom {
    const refund = this.countRoom(budget)
    const created = this.options.lobby === undefined ? undefined : creationOptions(hello.created)
    try {
      return this.runner.openRoom(id, { version: versionText(hello.schema), ...(created && { created }) })
    } catch (error) {
      // A room whose game fails has cost the same time, so it counts.
      if (error instanceof NetError && error.code !== 'INTERNAL') refund()
      throw error
    }
  }

  /** Counts a new room of an address, or throws if it has too many. Returns a function that takes this back. */
  private countRoom(budget: PerIpLimits | undefined): () => void {
    refuseIfTooMany(budget)
    this.joinQueue.refuseIfNoRoomFits()
    budget?.takeRoom(this.options.timer.nowMs())
    return () => budget?.returnRoom()
  }

  private newcomer(
    hello: HelloMessage,
    { identity: checked, localGuest, ticket, isBot = false, botIndex }: AdmissionGrant,
    claim: DisconnectedPlayerIpSlot,
  ): Newcomer {
    const { options, joinSecret } = hello
    const id = this.playerId()
    const onGone = (hadSat: boolean): void => {
      if (!hadSat && ticket !== undefined) this.usedTickets.giveBack(ticket.id)
    }
    const of = ticket === undefined ? {} : { ticketId: ticket.id, wantedSeat: ticket.seat ?? 0 }
    const known = joinSecret === undefined ? null : hashOf(asResumeSecret(joinSecret))
    const pass = this.resumeTokens.passFor(id, claim, onGone, { known, newest: null })
    const permit = this.joinSecrets.permitOf(hello)
    // A client that has sent no secret at all is a guest for as long as it has its seat.
    const identity = isBot ? undefined : (checked ?? { id, isGuest: true })
    const guestId = accountOf(identity) ? undefined : localGuest?.id
    // Erasures are dated by the database's clock. The seat may move to a machine whose clock differs from this one's.
    const joinedMs = this.bans.stored?.polledMs ?? this.options.wallMs()
    return { id, identity, guestId, joinedMs, ...withPass(options), isBot, botIndex, pass, permit, ...of }
  }

  /** Returns a function that registers the players of a room from another shard. Their old resume tokens stay valid. */
  tokensOf(room: ServerRoom): TokenMaker {
    return ({ who: { id, ticketId }, secrets }, player) => {
      if (this.resumeTokens.has(id)) {
        throw new NetError(
          'BAD_STATE',
          `this shard already has another player with the id "${id}".`,
          'Continue the room on another shard.',
        )
      }
      const nowMs = this.options.wallMs()
      if (ticketId !== undefined) this.usedTickets.remember(ticketId, nowMs + MAX_TICKET_MS, nowMs)
      const claim = new DisconnectedPlayerIpSlot(undefined)
      const pass = this.resumeTokens.passFor(id, claim, () => {}, secrets)
      this.resumeTokens.placed(id, {
        room,
        claim,
        get player() {
          return player()
        },
      })
      return pass
    }
  }

  /** Lets a player connect before its room moves here, or throws a NetError. The returned function removes it again. */
  prepare(hello: HelloMessage, address: string, arrival: PreMigrationConnection): () => void {
    this.runner.refuseIfStopping(false)
    this.bans.refuse(address)
    return this.options.preMigration.arrive(hello, arrival)
  }

  private playerId(): string {
    for (;;) {
      const id = this.options.entropy().toString(16).padStart(8, '0')
      if (!this.resumeTokens.has(id)) return id
    }
  }

  /** A spectator never creates a room, and keeps only a persistent one open. */
  private placeSpectator(id: string, link: Link, hello: HelloMessage, grant: AdmissionGrant): Participant {
    checkDelay(this.options.spectators, hello.spectate ?? 0)
    const room = this.runner.roomNamed(id)
    const feed = room?.openFeed()
    if (room === undefined || feed === undefined) throw noRoom(id)
    room.time.handle.markActive()
    const spectator = this.addSpectator(feed, link, hello, grant)
    // A spectator needs no seat, so the one reserved by its ticket becomes free.
    if (grant.ticket !== undefined) room.seats.free.release(grant.ticket.id)
    return spectator
  }

  private addSpectator(
    feed: SpectatorFeed,
    link: Link,
    hello: HelloMessage,
    { identity }: AdmissionGrant,
  ): Participant {
    const spectator = feed.admit(link, { id: this.playerId(), identity }, hello)
    spectator.player.connection.client = this.clientOf(hello, feed.game)
    return spectator
  }
}

/** Only a bot of this process, and a player whose resume token leads to its seat, need no check. */
function refuseIfUnchecked(hello: HelloMessage, { room, ticket, isBot }: AdmissionGrant): void {
  const wanted = hello.room ?? ticket?.room ?? DEFAULT_ROOM
  if (isBot === true || room === wanted) return
  throw new NetError('UNAUTHENTICATED', `the server has not checked you for the room "${wanted}".`, 'Join again.')
}

/** The versions may match all the same: the level can come from a file that only the server has. */
function refuseOldLevel({ level: [hash, have] = [0, 0] }: HelloMessage, room: ServerRoom): void {
  const level = have > 0 ? packedLevelOf(room.match.sim.world) : undefined
  if (level !== undefined && level.hash !== hash) throw new NetError('SCHEMA_MISMATCH', NEW_LEVEL)
}

function refuseIfTooMany(budget: PerIpLimits | undefined): void {
  if (budget?.maySit !== false) return
  throw new NetError(
    'TOO_MANY_CONNECTIONS',
    `your address has ${budget.connections} connections, and ${budget.away} more seats are kept for its disconnected players.`,
    'Try again in a minute, or raise limits.connectionsPerAddress of the server.',
  )
}
