/** Takes a client from its hello to its place: into a room, to the lobby, or on to another shard. */
import { NetError, type NetErrorCode } from '@tickmesh/shared'
import {
  type ClientMessage,
  type HelloMessage,
  type Link,
  type LobbyHello,
  parseLobbyHello,
} from '@tickmesh/shared/internal'
import type { AdmissionGrant } from '../connections/admission-grant.ts'
import { TooManyGuesses } from '../connections/code-guesses.ts'
import type { RemoteRoom } from '../connections/room-directory.ts'
import { sendEnd, travelReason } from '../room/connection/player-connection.ts'
import type { Participant } from '../room/seats/connection-handler-api.ts'
import { ClientGuesses } from './client-guesses.ts'
import { DEFAULT_ROOM } from './default-room.ts'
import { withGuestOfTab } from './guest-of-tab.ts'
import type { HostedGame } from './hosted-games.ts'
import { noLobby } from './lobby-gateway.ts'
import type { PeerInfo } from './peer-info.ts'
import type { PreMigrationConnection } from './pre-migration-connections.ts'
import { PreMigrationInputs } from './pre-migration-inputs.ts'
import { roomOf } from './room-routing.ts'
import { ServerBusyError } from './server-busy-error.ts'
import type { Phase, SessionHost } from './session-state.ts'
import { TransportSwitchDelay } from './transport-switch-delay.ts'
import { versionMismatch } from './version-check.ts'

/** What the entrance sets and calls on a client's session. */
interface Session {
  readonly info: PeerInfo
  phase: Phase
  closing: boolean
  identity: unknown
  hosted: HostedGame | undefined
  send(message: object): void
  drop(code: NetErrorCode, message: string): void
  refuse(code: NetErrorCode, message: string): void
  malformed(problem: string): void
  failed(error: unknown, what: 'hello'): void
}

export const BAD_INPUT = 'an input cannot be decoded. Build client and server from the same game, or see PROTOCOL.md.'
const PRODUCTION_CLIENT =
  'A page has joined with the production client, so no development checks run in it. That is expected of a build, such as the page of --share. Otherwise, make sure that NODE_ENV is not "production", and that your bundler resolves Tickmesh with the conditions "browser" and "development".'

export class Handshake {
  private readonly session: Session
  private readonly host: SessionHost
  private readonly link: Link
  private readonly info: PeerInfo
  private readonly guesses: ClientGuesses

  constructor(session: Session, host: SessionHost, link: Link) {
    this.session = session
    this.host = host
    this.link = link
    this.info = session.info
    this.guesses = new ClientGuesses(session.info, host)
  }

  receiveHello(message: ClientMessage): void {
    if (message.t !== 'hello')
      return this.session.refuse('MALFORMED', `"${message.t}" arrived before the hello. Send the hello first.`)
    const { playsAt } = this.info
    if (playsAt !== undefined) return this.redirect({ room: message.room ?? DEFAULT_ROOM, url: playsAt })
    if (this.refusedVersion(message, message.prepare !== true)) return
    if (message.direct === true && this.info.isBot !== true)
      return this.session.refuse('MALFORMED', "hello.direct is only for the server's own bots. Leave it out.")
    if (this.info.isUnderDev === true && this.info.isBrowser === true && message.development !== true)
      this.host.log({ level: 'warn', event: 'production-client', message: PRODUCTION_CLIENT })
    const { games } = this.host
    const { game, room = DEFAULT_ROOM, ticket } = message
    this.session.hosted = games.named(game)
    // A ticket names its room exactly.
    this.orRefuse(() =>
      this.checkHello(ticket === undefined ? { ...message, room: games.roomFor(game, room) } : message),
    )
  }

  private checkHello(message: HelloMessage): void {
    const { admission } = this.host
    admission.joinSecrets.received(message)
    if (this.info.isBot === true) return this.enter(message, { isBot: true, botIndex: this.info.botIndex })
    if (this.sentAfterTravel(message)) return
    if (admission.resumeTokens.withSeat(message).resume === undefined && this.refusedAsNew()) return
    if (message.prepare === true) return this.prepare(message)
    const { address = '', budget } = this.info
    // Once a hello has skipped the checks of a newcomer, it must stay one that resumes.
    let hello = message
    this.checkThen(
      (signal) => {
        hello = admission.resumeTokens.withSeat(hello)
        const check = () => this.ifConnected(() => admission.checks.check(hello, address, signal, budget))
        return this.guesses.askForRoom(hello)?.then(check) ?? check()
      },
      (grant) => this.enter(admission.resumeTokens.withSeat(hello), grant),
      // If only a ticket names the room, it has resumed when the seat was reserved.
      roomOf(message) ?? '',
    )
  }

  private refusedVersion(hello: HelloMessage | LobbyHello, orElsewhere: boolean): boolean {
    const mismatch = versionMismatch(this.host, hello, orElsewhere)
    if (mismatch !== undefined) this.session.refuse(mismatch.code, mismatch.message)
    return mismatch !== undefined
  }

  /** Tells a returning player where it has travelled to, if it has. */
  private sentAfterTravel({ resume }: HelloMessage): boolean {
    const to = resume === undefined ? undefined : this.host.travels.destinationOf(resume)
    if (to === undefined) return false
    this.session.closing = true
    sendEnd(this.link, 'refused', travelReason(to))
    return true
  }

  /** Runs a check, then `enter` with its result, unless the client has disconnected meanwhile. */
  private checkThen(
    check: (signal: () => AbortSignal) => AdmissionGrant | Promise<AdmissionGrant>,
    enter: (grant: AdmissionGrant) => void,
    room?: string,
  ): void {
    const abort = new AbortController()
    this.session.phase = { name: 'checked', abort }
    this.orRefuse(() => {
      const run = () => this.ifConnected(() => check(() => abort.signal))
      const checked = this.host.keeper?.ready(room)?.then(run) ?? run()
      if (!(checked instanceof Promise)) return enter(checked)
      checked.then(
        (grant) => this.orRefuse(() => enter(grant)),
        (error: unknown) =>
          this.orRefuse(() => {
            throw error
          }),
      )
    })
  }

  private ifConnected<Result>(run: () => Result): Result {
    if (this.session.closing) throw new NetError('LEFT', 'the client left while it waited for the rooms.')
    return run()
  }

  /** The connection guard has logged and counted this refusal. */
  private refusedAsNew(): boolean {
    const refusal = this.info.refuseNew?.()
    if (refusal !== undefined) this.session.drop(refusal.code, refusal.message)
    return refusal !== undefined
  }

  /** Registers a player who connects before its room has moved to this shard. Its resume token proves who it is. */
  private prepare(hello: HelloMessage): void {
    const takeBack = this.arriveEarly(hello, {
      enter: () => this.enterEarly(hello, inputs),
      sendAway: ({ code, message }) => this.session.drop(code, message),
      hasInputs: () => inputs.messages.length > 0,
    })
    const inputs = new PreMigrationInputs(takeBack, this.host.clock.nowMs())
    this.session.phase = { name: 'early', inputs }
    this.info.admitted?.()
    this.session.send({ t: 'ready' })
  }

  /** A refusal tells whether the room is about to move here, so it counts as a guess. */
  private arriveEarly(hello: HelloMessage, arrival: PreMigrationConnection): () => void {
    try {
      return this.host.admission.prepare(hello, this.info.address ?? '', arrival)
    } catch (error) {
      this.guesses.ask(hello.room ?? DEFAULT_ROOM)
      throw error
    }
  }

  /** Gives the player its seat, now that its room runs here, and applies the inputs that arrived early. */
  private enterEarly(hello: HelloMessage, { messages }: PreMigrationInputs): void {
    this.session.phase = { name: 'new' }
    this.orRefuse(() => {
      if (this.sentAfterTravel(hello)) return
      const participant = this.admit(hello, {})
      participant.player.input.receivedAtMs = this.host.clock.nowMs()
      for (const bytes of messages)
        if (!participant.receiveInput(bytes)) return this.session.refuse('MALFORMED', BAD_INPUT)
    })
  }

  /** Handles the hello of a client that opens the lobby. From then on the lobby gets all its messages. */
  receiveLobbyHello(value: unknown): void {
    const parsed = parseLobbyHello(value)
    if (!parsed.ok) return this.session.malformed(parsed.problem)
    const hello = parsed.message
    if (this.refusedVersion(hello, true)) return
    if (this.refusedAsNew()) return
    const { admission, lobby, clock } = this.host
    const { address = '', budget } = this.info
    const enter = (grant: AdmissionGrant): void => {
      if (lobby === undefined) throw noLobby()
      this.identified(grant)
      const proxy = lobby.enter(hello, this.link, grant.identity, {
        address,
        credentials: grant.credentials,
        codes: this.guesses,
        refuse: (code, message) => this.session.refuse(code, message),
        left: () => this.session.drop('LEFT', 'The client left the lobby.'),
        refuseIfFull: () => admission.joinQueue.refuseIfAllFull(),
        opens: () => {
          admission.joinQueue.refuseIfNoRoomFits()
          budget?.takeRoom(clock.nowMs())
        },
        opensNone: () => budget?.returnRoom(),
        replaced: () => this.session.drop('REPLACED', 'This client uses the lobby over a newer connection.'),
      })
      // The lobby drops a client at once if its first lists are more than it can read.
      if (this.session.closing) return proxy.close({ code: 'TOO_SLOW', message: '' })
      this.session.phase = { name: 'proxied', proxy }
      this.info.admitted?.()
    }
    this.checkThen(
      (signal) => admission.checks.checkVisitor(hello, address, signal),
      (grant) => enter(admission.checks.who.withLobbyGuest(grant, hello)),
    )
  }

  private enter(hello: HelloMessage, checked: AdmissionGrant, mayWait = true): void {
    if (this.sentAfterTravel(hello)) return
    if (checked.elsewhere !== undefined) return this.goElsewhere(hello, checked.elsewhere)
    if (this.refusedVersion(hello, false)) return
    const grant = this.withGuest(hello, checked)
    this.identified(grant)
    try {
      this.admit(hello, grant)
    } catch (error) {
      if (!(error instanceof TransportSwitchDelay && mayWait)) throw error
      return error.wait(hello.heard ?? 0, (heard) => this.orRefuse(() => this.enter({ ...hello, heard }, grant, false)))
    }
    this.info.admitted?.()
  }

  private withGuest(hello: HelloMessage, checked: AdmissionGrant): AdmissionGrant {
    if (hello.resume !== undefined || checked.isBot === true) return checked
    const { admission, log } = this.host
    const grant = admission.checks.who.withGuest(checked, hello)
    const isTab = this.info.isUnderDev === true && hello.spectate === undefined
    return isTab ? withGuestOfTab(grant, admission.roomOf(hello, grant), log) : grant
  }

  private admit(hello: HelloMessage, grant: AdmissionGrant): Participant {
    const participant = this.host.admission.admit(hello, this.link, grant, this.info.budget)
    // The room may be new.
    this.guesses.foundIfHere(hello)
    participant.player.connection.client.address = this.info.address
    if (this.host.admission.roomOf(hello, grant)?.saves?.isWaking === true)
      participant.player.connection.client.admitAgain = () => {
        this.session.phase = { name: 'new' }
        this.orRefuse(() => this.admit(hello, grant))
      }
    this.session.phase = { name: 'playing', participant }
    return participant
  }

  private identified({ identity, guest }: AdmissionGrant): void {
    // A ban may have come while the client waited for its room.
    this.host.admission.bans.refuse(identity)
    this.session.identity = identity
    if (guest !== undefined) this.session.send({ t: 'guest', secret: guest })
  }

  private goElsewhere(hello: HelloMessage, place: RemoteRoom): void {
    const { address = '', carried = false } = this.info
    this.guesses.found(place.room)
    const passed = this.host.admission.joinSecrets.passOn(hello)
    const proxy = this.host.directory?.carry(passed, this.link, place, { address, carried })
    const { room, url, epoch, shard } = place
    // Only another shard needs the id, to pass the client on to the right shard.
    if (proxy === undefined) return this.redirect({ room, url, epoch, ...(carried ? { shard } : {}) })
    this.info.admitted?.()
    this.session.phase = { name: 'proxied', proxy }
  }

  private redirect(to: Pick<RemoteRoom, 'room' | 'url'> & Partial<RemoteRoom>): void {
    this.info.admitted?.()
    this.session.closing = true
    this.session.send({ t: 'moved', ...to })
    this.link.close({ code: 'MOVED', message: `the room "${to.room}" now runs at ${to.url}. Connect there.` })
  }

  private turnAway({ reason, retryAfterMs }: NetError): void {
    this.session.closing = true
    this.session.send({ t: 'refused', ...reason, ...(retryAfterMs !== undefined && { retryAfterMs }) })
    this.link.close(reason)
  }

  private refuseKicked({ reason }: NetError): void {
    this.session.closing = true
    sendEnd(this.link, 'refused', reason)
  }

  /** A NetError is sent to the client. Any other error is a bug of the server, and is logged. */
  private orRefuse(run: () => void): void {
    if (this.session.closing) return
    try {
      run()
    } catch (error) {
      // Bots try again and again, so a refused bot is nothing to report.
      if (error instanceof NetError && this.info.isBot === true) this.session.drop(error.code, error.text)
      else if (error instanceof NetError && error.code === 'KICKED') this.refuseKicked(error)
      else if (error instanceof ServerBusyError || error instanceof TooManyGuesses) this.turnAway(error)
      else if (error instanceof NetError) this.session.refuse(error.code, error.text)
      else this.session.failed(error, 'hello')
    }
  }
}
